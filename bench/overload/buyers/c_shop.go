package main

/*
#cgo CFLAGS: -I${SRCDIR}/../../../client/include
#include <stdlib.h>
#include <holdfast/holdfast.h>

extern void onResults(void *user, hf_results *results);
*/
import "C"

import (
	"errors"
	"fmt"
	"log"
	"runtime/cgo"
	"strconv"
	"time"
	"unsafe"
)

// cShop calls the nodes through hf_submit of the C library. CGO_LDFLAGS must name that library.
type cShop struct{ client *C.hf_client }

func openC() shop {
	var options C.hf_options
	C.hf_options_init(&options)
	options.endpoints = C.CString(*endpoints)
	client := C.hf_client_open(&options)
	if client == nil {
		log.Fatalf("the C library cannot use the endpoints %q", *endpoints)
	}
	return cShop{client}
}

//export onResults
func onResults(user unsafe.Pointer, results *C.hf_results) {
	(*cgo.Handle)(user).Value().(chan C.hf_verdict) <- results.verdict
	C.hf_free(unsafe.Pointer(results))
}

func (s cShop) call(command C.hf_command, order string, timeout time.Duration) error {
	command.order_id = C.CString(order)
	defer C.free(unsafe.Pointer(command.order_id))
	done := make(chan C.hf_verdict, 1)
	handle := cgo.NewHandle(done)
	defer handle.Delete()
	user := C.malloc(C.sizeof_uintptr_t)
	defer C.free(user)
	*(*cgo.Handle)(user) = handle
	options := C.hf_call_options{timeout_ms: C.uint32_t(timeout.Milliseconds())}
	verdict := C.hf_verdict(C.hf_submit(s.client, &command, 1, &options, C.hf_results_callback(C.onResults), user))
	if verdict == 0 {
		verdict = <-done
	}
	switch verdict {
	case C.HF_OK:
		return nil
	case C.HF_UNREACHABLE, C.HF_OUTCOME_UNKNOWN, C.HF_OVERLOADED:
		return errors.New(C.GoString(C.hf_verdict_text(verdict)))
	}
	return fmt.Errorf("%w: %s", errRefused, C.GoString(C.hf_verdict_text(verdict)))
}

// The lines are never freed, because they are needed until the program ends.
func (s cShop) prepare(lines []line) reservation {
	copies := unsafe.Slice((*C.hf_line)(C.calloc(C.size_t(len(lines)), C.sizeof_hf_line)), len(lines))
	for i, each := range lines {
		copies[i] = C.hf_line{sku: C.CString(strconv.Itoa(each.Product)), quantity: C.int64_t(each.Quantity)}
	}
	command := C.hf_command{kind: C.HF_RESERVE, lines: &copies[0], line_count: C.size_t(len(lines))}
	return func(order string, timeout time.Duration) error { return s.call(command, order, timeout) }
}

func (s cShop) deduct(order string, timeout time.Duration) error {
	return s.call(C.hf_command{kind: C.HF_DEDUCT}, order, timeout)
}
