// SPDX-License-Identifier: Apache-2.0

// Package functions changes the template functions of Sprig, which Helm copies for each rendering and offers no way to replace.
// It notes calls whose result differs from run to run, so that only such a chart is rendered twice.
package functions

import (
	"reflect"
	"strings"
	_ "unsafe" // for go:linkname

	_ "github.com/Masterminds/sprig/v3"
)

//go:linkname table github.com/Masterminds/sprig/v3.genericMap
var table map[string]any

// Inputs says what a result depends on besides its request.
type Inputs string

const (
	Nothing Inputs = "nothing"
	Chance  Inputs = "chance"
	Clock   Inputs = "clock" // and perhaps chance too
)

// A test fails if Sprig gets further functions. The order of keys and values differs each time. A certificate holds the time too, but
// templates cannot read it there.
var varying = map[Inputs]string{
	Chance: `randAlphaNum randAlpha randAscii randNumeric randInt randBytes shuffle uuidv4 keys values bcrypt htpasswd encryptAES
		genPrivateKey genCA genCAWithKey genSelfSignedCert genSelfSignedCertWithKey genSignedCert genSignedCertWithKey`,
	Clock: "now ago date date_in_zone dateInZone htmlDate htmlDateInZone durationRound",
}

var used = Nothing

// Used returns what the calls since its last call depended on.
func Used() Inputs {
	inputs := used
	used = Nothing
	return inputs
}

func init() {
	useHostKeys()
	for inputs, names := range varying {
		for name := range strings.FieldsSeq(names) {
			table[name] = noting(inputs, reflect.ValueOf(table[name]))
		}
	}
}

// noting keeps the type of the function, so that templates get the same errors for wrong arguments.
func noting(inputs Inputs, function reflect.Value) any {
	return reflect.MakeFunc(function.Type(), func(arguments []reflect.Value) []reflect.Value {
		if used != Clock {
			used = inputs
		}
		if function.Type().IsVariadic() {
			return function.CallSlice(arguments)
		}
		return function.Call(arguments)
	}).Interface()
}
