// SPDX-License-Identifier: Apache-2.0

// Package cmd is empty. This module only selects the versions that Flux's controllers are built with.
//
// It requires the same versions as ../../go.mod, so that the build reuses the compiled packages of
// Kubernetes and Helm. The excluded versions would make Go compile all of them again.
package cmd
