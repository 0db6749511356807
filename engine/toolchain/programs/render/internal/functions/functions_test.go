// SPDX-License-Identifier: Apache-2.0

package functions

import (
	"testing"

	"github.com/Masterminds/sprig/v3"
)

func TestKnowsEveryFunctionOfSprig(t *testing.T) {
	if count := len(sprig.TxtFuncMap()); count != 211 || count != len(table) {
		t.Fatalf("Sprig has %d functions: add each new one that uses the time or random numbers to varying", count)
	}
}
