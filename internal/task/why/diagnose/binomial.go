package diagnose

import "math"

// chanceOfAtLeast returns the probability of at least k events in n trials at some rate. It returns 1 if k is not above the rate.
func chanceOfAtLeast(k, n, rate float64) float64 {
	if k <= n*rate {
		return 1
	}
	logFactorial := func(x float64) float64 {
		result, _ := math.Lgamma(x + 1)
		return result
	}
	term := math.Exp(logFactorial(n) - logFactorial(k) - logFactorial(n-k) + k*math.Log(rate) + (n-k)*math.Log1p(-rate))
	sum := 0.0
	for ; term > sum*1e-6; k++ { // the terms of the binomial distribution fall from here on
		sum += term
		term *= (n - k) / (k + 1) * rate / (1 - rate)
	}
	return sum
}
