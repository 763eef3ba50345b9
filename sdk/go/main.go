// Dissent's SDK for Go; see docs/sdk-go.md. `dissent init` copies the files dissent*.go into the
// main package of a node, because only that package may have their go:debug directives.
package main

// main stands in for that of a node, so that this module builds by itself.
func main() {}
