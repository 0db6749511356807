// SPDX-License-Identifier: Apache-2.0

//go:build !wasip1

package functions

func hostKey(uint32) string { return "" }
