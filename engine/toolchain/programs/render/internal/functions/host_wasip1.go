// SPDX-License-Identifier: Apache-2.0

package functions

import "unsafe"

//go:wasmimport countersign rsa_key
func rsaKey(bits uint32, into unsafe.Pointer, room uint32) uint32

// hostKey is a new private key in PEM (PKCS #1), or empty.
func hostKey(bits uint32) string {
	key := make([]byte, bits)
	return string(key[:rsaKey(bits, unsafe.Pointer(&key[0]), bits)])
}
