// Package testsite writes the configuration and admin pages of a large site, for tests and benchmarks. The site has three
// regions of three zones, clusters of very different sizes, and different metadata for each pod.
package testsite

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// Site describes a site. Equal values write the same bytes.
type Site struct {
	Clusters int
	Hosts    int // in all clusters together; at least twice Clusters

	Weights      int    // the number of different host weights; 0 means 1
	Policy       string // the lb_policy of every cluster; empty means LEAST_REQUEST
	HealthChecks bool   // the clusters have active health checks
	Canaries     bool   // the hosts have two versions, and the first of each cluster is draining
	Subsets      bool   // each route divides its requests between those versions

	Rolled bool   // every fourth pod has been replaced, as in a rolling deploy
	Empty  string // the name of a cluster that has lost its hosts
	Typo   bool   // every host has "health" in place of "health_status"
}

// ClusterName returns the name of a cluster. Cluster 0 is the largest, and the last is the smallest.
func ClusterName(i int) string { return fmt.Sprintf("service-%d", i) }

// EDSFile returns the path of a cluster's assignment, relative to the directory of the site.
func EDSFile(i int) string { return "eds/" + ClusterName(i) + ".yaml" }

var zones = [...]string{
	"us-east-1a", "us-east-1b", "us-east-1c", "us-west-2a", "us-west-2b", "us-west-2c", "eu-west-1a", "eu-west-1b", "eu-west-1c",
}

type host struct {
	ip, pod, zone string
	weight        int
}

func (h host) region() string { return h.zone[:len(h.zone)-1] }

// sizes gives each cluster two hosts, and shares out the others by Zipf's law.
func (s Site) sizes() []int {
	const least = 2
	sum := 0.0
	for i := range s.Clusters {
		sum += 1 / float64(i+1)
	}
	sizes := make([]int, s.Clusters)
	sizes[0] = s.Hosts
	for i := 1; i < s.Clusters; i++ {
		sizes[i] = least + int(float64(s.Hosts-least*s.Clusters)/sum/float64(i+1))
		sizes[0] -= sizes[i]
	}
	return sizes
}

// hosts returns the hosts of each cluster, zone by zone. All addresses are on the loopback interface.
func (s Site) hosts() [][]host {
	const replacements = 1 << 22 // the serial numbers of new pods start here
	clusters := make([][]host, s.Clusters)
	count := 0
	for i, size := range s.sizes() {
		var byZone [len(zones)][]host
		for k := range size {
			count++
			serial := count
			if s.Rolled && count%4 == 0 {
				serial += replacements
			}
			zone := k % len(zones)
			byZone[zone] = append(byZone[zone], host{
				ip:     fmt.Sprintf("127.%d.%d.%d", 1+serial/62500, serial/250%250, 1+serial%250),
				pod:    fmt.Sprintf("%s-%06x", ClusterName(i), serial),
				zone:   zones[zone],
				weight: 1 + k/len(zones)%max(s.Weights, 1),
			})
		}
		if ClusterName(i) != s.Empty {
			clusters[i] = slices.Concat(byZone[:]...)
		}
	}
	return clusters
}

func writeFiles(dir string, files map[string][]byte) error {
	for name, data := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, data, 0o644); err != nil {
			return err
		}
	}
	return nil
}
