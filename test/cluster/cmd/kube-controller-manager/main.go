// SPDX-License-Identifier: Apache-2.0

// Command kube-controller-manager runs Kubernetes' own controllers, built at the version that go.mod names.
package main

import (
	"os"

	"k8s.io/component-base/cli"
	"k8s.io/kubernetes/cmd/kube-controller-manager/app"
)

func main() { os.Exit(cli.Run(app.NewControllerManagerCommand())) }
