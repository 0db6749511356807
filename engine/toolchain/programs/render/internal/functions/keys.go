// SPDX-License-Identifier: Apache-2.0

package functions

import "reflect"

// useHostKeys lets the host make RSA keys of the sizes that Sprig uses. WebAssembly lacks the multiplication for that, and takes ten
// times as long. Where the host makes none, Sprig does.
func useHostKeys() {
	for _, name := range []string{"genCA", "genSelfSignedCert", "genSignedCert"} {
		plain, withKey := reflect.ValueOf(table[name]), reflect.ValueOf(table[name+"WithKey"])
		table[name] = reflect.MakeFunc(plain.Type(), func(arguments []reflect.Value) []reflect.Value {
			if key := hostKey(2048); key != "" {
				return withKey.Call(append(arguments, reflect.ValueOf(key)))
			}
			return plain.Call(arguments)
		}).Interface()
	}
	generate := table["genPrivateKey"].(func(string) string)
	table["genPrivateKey"] = func(kind string) string {
		if kind == "" || kind == "rsa" {
			if key := hostKey(4096); key != "" {
				return key
			}
		}
		return generate(kind)
	}
}
