package phrase

import "testing"

func TestRate(t *testing.T) {
	for rate, want := range map[float64]string{0: "0/s", 0.025: "0.025/s", 2.5: "2.5/s", 9.99: "10/s", 12.5: "13/s", 907.2: "907/s", 1594.29: "1594/s", 1e300: "1e+300/s"} {
		if got := Rate(rate); got != want {
			t.Errorf("Rate(%v) = %q, want %q", rate, got, want)
		}
	}
}

func TestShare(t *testing.T) {
	for share, want := range map[float64]string{0: "0%", 0.00025: "0.025%", 1.0 / 21: "4.76%", 0.1: "10%", 0.125: "12.5%", 0.999999: ">99.99%", 1: "100%"} {
		if got := Share(share); got != want {
			t.Errorf("Share(%v) = %q, want %q", share, got, want)
		}
	}
}

func TestRateBeside(t *testing.T) {
	for rate, want := range map[float64]string{1594.29: "1594/s", 1500.1: "1500.1/s", 1499.996: "1499.996/s", 1500 + 1e-10: "1500/s"} {
		if got := RateBeside(rate, 1500); got != want {
			t.Errorf("RateBeside(%v, 1500) = %q, want %q", rate, got, want)
		}
	}
}

func TestShareBeside(t *testing.T) {
	for share, want := range map[float64]string{1.0 / 3: "33.33%", 0.100001: "10.0001%", 0.09999: "9.999%", 0.1 + 1e-14: "10%"} {
		if got := ShareBeside(share, 0.1); got != want {
			t.Errorf("ShareBeside(%v, 0.1) = %q, want %q", share, got, want)
		}
	}
}
