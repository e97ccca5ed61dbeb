exclude: vendor
