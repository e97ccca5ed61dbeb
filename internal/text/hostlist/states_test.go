package hostlist

import (
	"fmt"
	"strings"
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
)

func TestVendorsAgreeOnSharedStates(t *testing.T) {
	t.Parallel()
	for vendor, states := range vendorStates {
		for rank, words := range states {
			for word := range strings.FieldsSeq(words) {
				if got := healthRank(word); got != rank {
					t.Errorf("%s: %s has rank %d, want %d", vendor, word, got, rank)
				}
			}
		}
	}
}

// TestStatesOfAColumn puts each state beside the one that the column usually has, which is the first of up.
func TestStatesOfAColumn(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ column, up, down string }{
		{"Status check", "2/2 checks passed,Insufficient data", "1/2 checks passed,Initializing"},
		{"Status", "passed,insufficient-data", "failed,initializing"},
		{"LifecycleState", "InService", "Standby,EnteringStandby,Detached,Warmed:Running,Warmed:Pending:Wait,Terminating:Retained"},
		{"TargetHealth.State", "healthy,unavailable", "unused,initial,unhealthy.draining"},
		{"ACTION", "NONE,REFRESHING", "RECREATING,VERIFYING,ABANDONING"},
		{"PowerState", "VM running", "Stopped (deallocated),Hibernated (deallocated),PowerState/starting"},
		{"ProvisioningState", "Succeeded,Updating,Failed", "Creating,Deleting"},
		{"properties.provisioningState", "Succeeded,ProvisioningState/failed", "Deleting"},
		{"STATUS", "Running", "Error,Evicted,Completed,Init:0/2,Init:Error,ExitCode:137,OOMKilled,unavailable"},
		{"STATUS", "Running", "TaintToleration,AppArmor,SysctlForbidden,TopologyAffinityError,PodOSNotSupported"},
		{"PHASE", "Running", "Succeeded,Failed"},
		{"READY", "1/1,2/2", "0/1,1/2"},
		{"Status", "alive", "left,leaving,failed"},
		{"role", "active,standby", ""},
		{"last job", "completed,error", ""},
		{"audit", "passed,failed", ""},
		{"security", "AppArmor,SELinux", ""},
		{"rack", "1/1,1/2", ""},
	} {
		usual, _, _ := strings.Cut(c.up, ",")
		for states, want := range map[string]bool{c.up: false, c.down: true} {
			for state := range strings.FieldsFuncSeq(states, func(r rune) bool { return r == ',' }) {
				list, err := Parse(fmt.Appendf(nil, "ip,%s\n10.0.0.1,%s\n10.0.0.2,%s\n", c.column, usual, state))
				if err != nil {
					t.Errorf("%s %s: %v", c.column, state, err)
				} else if isDown := list.Hosts[1].healthRank >= firstDown; isDown != want || list.Hosts[0].healthRank >= firstDown {
					t.Errorf("%s %s: got %s", c.column, state, summary(list))
				}
			}
		}
	}
}

func TestWhichStatesEndADrain(t *testing.T) {
	t.Parallel()
	for table, want := range map[string]bool{
		"InstanceStatus\nok": false, "InstanceStatus\nimpaired": false, "LifecycleState\nInService": false, "STATUS\nReady": false,
		"LifecycleState,HealthStatus\nInService,Healthy": false,
		"state\nup": true, "Status\npassing": true, "health\nHEALTHY": true, "TargetHealth.State\nhealthy": true, "state,health\nrunning,healthy": true,
	} {
		list, err := Parse([]byte("ip," + strings.Replace(table, "\n", "\n10.0.0.1,", 1) + "\n"))
		if err != nil {
			t.Fatalf("%q: %v", table, err)
		}
		if got := list.Hosts[0].Overrides(corev3.HealthStatus_DRAINING); got != want {
			t.Errorf("%q: ends a drain = %t", table, got)
		}
	}
}

func TestFailedPodWithoutAddress(t *testing.T) {
	t.Parallel()
	list, err := Parse([]byte("STATUS,IP\nRunning,10.0.0.1\nError,<none>\nEvicted,<none>\n"))
	if err != nil || len(list.Hosts) != 1 {
		t.Errorf("got %v, %v", list, err)
	}
}

func TestUnknownState(t *testing.T) {
	t.Parallel()
	for other, isEnvoys := range map[string]bool{"Running": false, "Pending": false, "HEALTHY": true} {
		list, err := Parse(fmt.Appendf(nil, "STATUS,IP\n%s,10.0.0.1\nUnknown,10.0.0.2\n", other))
		if err != nil {
			t.Fatal(err)
		}
		if undrains := list.Hosts[1].Overrides(corev3.HealthStatus_DRAINING); undrains != isEnvoys {
			t.Errorf("beside %s: undrains the host = %t", other, undrains)
		}
		if noted := strings.Contains(fmt.Sprint(list.Notes), "10.0.0.2 is unknown"); noted == isEnvoys {
			t.Errorf("beside %s: got the notes %q", other, list.Notes.Format(nil))
		}
	}
}
