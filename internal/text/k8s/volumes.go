package k8s

// Mounted returns the ConfigMaps and Secrets that the volumes of an object's Pods name.
func (o Object) Mounted() (objects []ID) {
	add := func(kind, name string) {
		if name != "" {
			objects = append(objects, ID{Kind: kind, Namespace: o.Namespace, Name: name})
		}
	}

	pod := o.Pod()
	if o.Kind == "CronJob" {
		pod = Child(o.Node, "spec", "jobTemplate", "spec", "template")
	}
	for _, volume := range Items(Child(pod, "spec", "volumes")) {
		add("ConfigMap", Text(volume, "configMap", "name"))
		add("Secret", Text(volume, "secret", "secretName"))
		for _, source := range Items(Child(volume, "projected", "sources")) {
			add("ConfigMap", Text(source, "configMap", "name"))
			add("Secret", Text(source, "secret", "name"))
		}
	}
	return objects
}
