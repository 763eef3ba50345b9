// Reads a node's state for dissent_trace.go, by reflection and without running any of its code.
package main

import (
	"math"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// The limits that docs/source-lines.md states.
const (
	dissentMaxFields     = 400
	dissentMaxDepth      = 6
	dissentMaxItems      = 8
	dissentMaxKeys       = 64
	dissentMaxCharacters = 40
)

// dissentScalar is a value that is cheap to compare. Most probes find no change, and need no text.
type dissentScalar struct {
	kind reflect.Kind // Invalid if there is no value, and Pointer for nil.
	bits uint64
	text string
}

// dissentField is a node in the tree of the state. It has either a name or a key.
type dissentField struct {
	parent, depth int
	name          string
	key, value    dissentScalar
}

type dissentObject struct {
	address uintptr
	of      reflect.Type
}

type dissentState struct {
	fields, previous []dissentField
	values           []reflect.Value // Those of the fields.
	seen             []dissentObject
	reported         map[string]dissentScalar // By path.
}

var (
	dissentPackages   = append(strings.Fields(os.Getenv("DISSENT_TRACE_PACKAGES")), "", "main")
	dissentFieldNames = map[reflect.Type][]string{}
	// The glue's own nodes, with the field that holds the tested one.
	dissentWrappers = map[string]string{
		"*main.asyncDriver": "node", "*main.labNode": "raft", "*main.labService": "server", "*main.labClerk": "clerk",
	}
)

// update returns the changes since its last call, as the members of a JSON object.
func (s *dissentState) update(node Node) string {
	root := reflect.ValueOf(node)
	for root.IsValid() && dissentWrappers[root.Type().String()] != "" {
		root = root.Elem().FieldByName(dissentWrappers[root.Type().String()]).Elem()
	}
	if !reflect.Indirect(root).IsValid() {
		return ""
	}
	if s.read(root); slices.Equal(s.fields, s.previous) {
		return ""
	}
	var changed, removed []string
	paths, current := make([]string, len(s.fields)), map[string]dissentScalar{}
	for i, field := range s.fields {
		if paths[i] = paths[field.parent] + field.name; field.name == "" {
			paths[i] += "[" + field.key.String() + "]"
		}
		if field.value.kind == reflect.Invalid {
			continue
		}
		if current[paths[i]] = field.value; s.reported[paths[i]] != field.value {
			changed = append(changed, dissentQuote(paths[i])+":"+dissentQuote(field.value.String()))
		}
	}
	for path := range s.reported {
		if _, exists := current[path]; !exists {
			removed = append(removed, dissentQuote(path)+":null")
		}
	}
	slices.Sort(removed)
	s.reported = current
	return strings.Join(append(changed, removed...), ",")
}

// read goes breadth first, so that the limit cuts the deepest fields.
func (s *dissentState) read(root reflect.Value) {
	name, _, _ := strings.Cut(reflect.Indirect(root).Type().Name(), "[")
	s.previous, s.fields = s.fields, append(s.previous[:0], dissentField{name: name})
	s.values, s.seen = append(s.values[:0], root), s.seen[:0]
	for i, count := 0, 0; i < len(s.fields) && count < dissentMaxFields; i++ {
		value := s.follow(s.values[i])
		if s.fields[i].value = dissentScalarOf(value); s.fields[i].value.kind != reflect.Invalid {
			count++
		} else if s.fields[i].depth < dissentMaxDepth {
			s.expand(i, value)
		}
	}
}

// follow returns what a pointer, an interface or an atomic holds, or nothing for a known object.
func (s *dissentState) follow(v reflect.Value) reflect.Value {
	switch kind := v.Kind(); {
	case kind == reflect.Interface && !v.IsNil():
		return s.follow(v.Elem())
	case kind == reflect.Pointer && !v.IsNil():
		object := dissentObject{v.Pointer(), v.Type()}
		if slices.Contains(s.seen, object) && dissentScalarOf(v.Elem()).kind == reflect.Invalid {
			return reflect.Value{}
		}
		s.seen = append(s.seen, object)
		return s.follow(v.Elem())
	case kind == reflect.Struct && v.Type().PkgPath() == "sync/atomic":
		return s.follow(v.FieldByName("v"))
	}
	return v
}

func (s *dissentState) expand(parent int, v reflect.Value) {
	add := func(name string, key dissentScalar, value reflect.Value) {
		s.fields = append(s.fields, dissentField{parent: parent, depth: s.fields[parent].depth + 1, name: name, key: key})
		s.values = append(s.values, value)
	}
	switch v.Kind() {
	case reflect.Struct:
		for i, name := range dissentNamesOf(v.Type()) {
			add(name, dissentScalar{}, v.Field(i))
		}
	case reflect.Slice, reflect.Array:
		add(".length", dissentScalar{}, reflect.ValueOf(v.Len()))
		for i := 0; i < v.Len() && v.Type().Elem().Kind() != reflect.Uint8; i = dissentNextItem(i, v.Len()) {
			add("", dissentScalar{kind: reflect.Int, bits: uint64(i)}, v.Index(i))
		}
	case reflect.Map:
		add(".length", dissentScalar{}, reflect.ValueOf(v.Len()))
		keys := dissentKeysOf(v)
		for i := 0; i < len(keys); i = dissentNextItem(i, len(keys)) {
			add("", dissentScalarOf(keys[i]), v.MapIndex(keys[i]))
		}
	}
}

// dissentNextItem skips the middle of a long collection.
func dissentNextItem(index, length int) int {
	if index+1 == dissentMaxItems/2 && length > dissentMaxItems {
		return length - dissentMaxItems/2
	}
	return index + 1
}

// dissentKeysOf returns the scalar keys of a small map, in order.
func dissentKeysOf(v reflect.Value) []reflect.Value {
	if v.Len() > dissentMaxKeys {
		return nil
	}
	keys := slices.DeleteFunc(v.MapKeys(), func(key reflect.Value) bool { return dissentScalarOf(key).kind == reflect.Invalid })
	slices.SortFunc(keys, func(first, second reflect.Value) int {
		a, b := dissentScalarOf(first), dissentScalarOf(second)
		return slices.Compare([]uint64{a.bits}, []uint64{b.bits}) + strings.Compare(a.text, b.text)
	})
	return keys
}

// dissentNamesOf returns no fields for the types of untraced packages, and for the network and disk.
func dissentNamesOf(t reflect.Type) []string {
	names, isKnown := dissentFieldNames[t]
	if isKnown {
		return names
	}
	_, hasLabHook := t.FieldByName("Dissent")
	isGlue := t.String() == "main.IO" || t.String() == "main.Async" || hasLabHook && t.Name() == "Persister"
	for i := 0; i < t.NumField() && !isGlue && slices.Contains(dissentPackages, t.PkgPath()); i++ {
		names = append(names, "."+t.Field(i).Name)
	}
	dissentFieldNames[t] = names
	return names
}

func dissentScalarOf(v reflect.Value) dissentScalar {
	switch kind := v.Kind(); {
	case kind == reflect.Bool:
		return dissentScalar{kind: kind, text: strconv.FormatBool(v.Bool())}
	case kind == reflect.String:
		return dissentScalar{kind: kind, text: v.String()}
	case v.CanInt():
		return dissentScalar{kind: reflect.Int, bits: uint64(v.Int())}
	case v.CanUint() && kind != reflect.Uintptr:
		return dissentScalar{kind: reflect.Uint, bits: v.Uint()}
	case v.CanFloat():
		return dissentScalar{kind: reflect.Float64, bits: math.Float64bits(v.Float())}
	case (kind == reflect.Pointer || kind == reflect.Interface) && v.IsNil():
		return dissentScalar{kind: reflect.Pointer, text: "nil"}
	}
	return dissentScalar{}
}

func (s dissentScalar) String() string {
	switch s.kind {
	case reflect.Int:
		return strconv.FormatInt(int64(s.bits), 10)
	case reflect.Uint:
		return strconv.FormatUint(s.bits, 10)
	case reflect.Float64:
		return strconv.FormatFloat(math.Float64frombits(s.bits), 'g', -1, 64)
	case reflect.String:
		count := 0
		for offset := range s.text {
			if count++; count > dissentMaxCharacters {
				return strconv.Quote(s.text[:offset] + "…")
			}
		}
		return strconv.Quote(s.text)
	}
	return s.text
}
