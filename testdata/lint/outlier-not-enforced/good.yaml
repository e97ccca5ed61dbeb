static_resources:
  clusters:
  - name: backend
    outlier_detection:
      consecutive_gateway_failure: 3
      enforcing_consecutive_gateway_failure: 100
