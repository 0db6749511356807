// SPDX-License-Identifier: Apache-2.0

// Command pod-security answers with the checks of Kubernetes' own Pod Security admission.
// It reads a JSON list of pods from standard input, and takes versions such as v1.34 as arguments.
// For each version and pod it prints the ids of the failing checks, and the levels that refuse the pod.
package main

import (
	"encoding/json"
	"log"
	"os"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/pod-security-admission/api"
	"k8s.io/pod-security-admission/policy"
)

type answer struct {
	Checks []policy.CheckID `json:"checks"`
	Levels []api.Level      `json:"levels"`
}

func main() {
	var pods []corev1.Pod
	decoder := json.NewDecoder(os.Stdin)
	decoder.DisallowUnknownFields()
	must(decoder.Decode(&pods))
	evaluator, err := policy.NewEvaluator(policy.DefaultChecks(), nil)
	must(err)
	answers := map[string][]answer{}
	for _, name := range os.Args[1:] {
		version, err := api.ParseVersion(name)
		must(err)
		for _, pod := range pods {
			answers[name] = append(answers[name], answer{failing(&pod, version), refusing(evaluator, &pod, version)})
		}
	}
	must(json.NewEncoder(os.Stdout).Encode(answers))
}

// failing runs each check in the newest form that the version has.
func failing(pod *corev1.Pod, version api.Version) []policy.CheckID {
	ids := []policy.CheckID{}
	for _, check := range policy.DefaultChecks() {
		allowed := true
		for _, form := range check.Versions {
			if !version.Older(form.MinimumVersion) {
				allowed = form.CheckPod(&pod.ObjectMeta, &pod.Spec).Allowed
			}
		}
		if !allowed {
			ids = append(ids, check.ID)
		}
	}
	return ids
}

func refusing(evaluator policy.Evaluator, pod *corev1.Pod, version api.Version) []api.Level {
	levels := []api.Level{}
	for _, level := range []api.Level{api.LevelBaseline, api.LevelRestricted} {
		results := evaluator.EvaluatePod(api.LevelVersion{Level: level, Version: version}, &pod.ObjectMeta, &pod.Spec)
		if !policy.AggregateCheckResults(results).Allowed {
			levels = append(levels, level)
		}
	}
	return levels
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
