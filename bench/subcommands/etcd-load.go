// Command etcd-load sends one kind of load to an etcd v3 endpoint with etcd's own client, and prints the result as JSON.
// `bench/run etcd` runs it, and bench/README.md explains how to build it.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math/rand"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

const (
	prefix     = "/registry/pods/default/"
	pageSize   = 500 // The default of kubectl and of Kubernetes' informers.
	putsPerTxn = 100 // etcd allows 128.
)

var (
	endpoints = flag.String("endpoints", "", "the servers, as HOST:PORT with commas between them")
	mode      = flag.String("mode", "", "fill, put, get, page or compact")
	keys      = flag.Int("keys", 100_000, "the number of keys; get and page expect exactly these")
	firstKey  = flag.Int("first-key", 0, "the first key that fill writes")
	valueSize = flag.Int("value-size", 256, "bytes per value")
	workers   = flag.Int("workers", 64, "requests in flight")
	seconds   = flag.Float64("seconds", 3, "the duration of every mode except fill")
	rate      = flag.Float64("rate", 0, "requests per second of all workers together; 0 means no limit")
)

type result struct {
	Requests        int     `json:"requests"`
	Seconds         float64 `json:"seconds"`
	P50Millis       float64 `json:"p50_ms"`
	P99Millis       float64 `json:"p99_ms"`
	MaxMillis       float64 `json:"max_ms"`
	ClientCPUMicros float64 `json:"client_cpu_us"`
}

// A load has one method for each kind of request. Any failure or wrong reply ends the process.
type load struct {
	ctx    context.Context
	client *clientv3.Client
	value  string
}

func keyName(number int) string { return fmt.Sprintf("%spod-%09d", prefix, number) }

func must[T any](reply T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return reply
}

func (l load) put() { must(l.client.Put(l.ctx, keyName(rand.Intn(*keys)), l.value)) }

func (l load) get() {
	key := keyName(rand.Intn(*keys))
	if reply := must(l.client.Get(l.ctx, key)); len(reply.Kvs) != 1 || string(reply.Kvs[0].Value) != l.value {
		log.Fatalf("%s is missing or has the wrong value", key)
	}
}

// newPager lists all keys as kube-apiserver does: each page starts after the previous one, at the revision of the first page.
// The first list starts at a random page, because a short run doesn't reach the end of a long list.
func (l load) newPager() func() {
	position := rand.Intn(*keys) / pageSize * pageSize
	from, end, revision := keyName(position), clientv3.GetPrefixRangeEnd(prefix), int64(0)
	return func() {
		page := must(l.client.Get(l.ctx, from, clientv3.WithRange(end), clientv3.WithLimit(pageSize), clientv3.WithRev(revision)))
		remaining := *keys - position
		if page.Count != int64(remaining) || len(page.Kvs) != min(remaining, pageSize) || string(page.Kvs[0].Key) != keyName(position) {
			log.Fatalf("the page at key %d has %d of %d keys, but %d keys remain", position, len(page.Kvs), page.Count, remaining)
		}
		if !page.More {
			position, from, revision = 0, prefix, 0
			return
		}
		position, from = position+pageSize, string(page.Kvs[pageSize-1].Key)+"\x00"
		if revision == 0 {
			revision = page.Header.Revision
		}
	}
}

func (l load) fill() result {
	var transactions atomic.Int64
	return measure(func() (latencies []time.Duration) {
		for {
			first := *firstKey + int(transactions.Add(1)-1)*putsPerTxn
			if first >= *keys {
				return latencies
			}
			var puts []clientv3.Op
			for number := first; number < min(first+putsPerTxn, *keys); number++ {
				puts = append(puts, clientv3.OpPut(keyName(number), l.value))
			}
			began := time.Now()
			must(l.client.Txn(l.ctx).Then(puts...).Commit())
			latencies = append(latencies, time.Since(began))
		}
	})
}

// putDuringCompaction compacts all history as the puts begin, and returns when both have finished.
func (l load) putDuringCompaction() result {
	revision := must(l.client.Put(l.ctx, keyName(0), l.value)).Header.Revision
	compacted := make(chan *clientv3.CompactResponse)
	go func() { compacted <- must(l.client.Compact(l.ctx, revision, clientv3.WithCompactPhysical())) }()
	defer func() { <-compacted }()
	return repeat(func() func() { return l.put })
}

// repeat gives each worker a function from newSender, which the worker calls until the time is up.
// With a rate, a request that waits for a free worker counts from when it was due, so a stall shows in all the requests that it delays.
func repeat(newSender func() func()) result {
	start := time.Now()
	end := start.Add(time.Duration(*seconds * float64(time.Second)))
	var scheduled atomic.Int64
	return measure(func() (latencies []time.Duration) {
		send := newSender()
		for {
			began := time.Now()
			if *rate > 0 {
				began = start.Add(time.Duration(float64(scheduled.Add(1)) / *rate * float64(time.Second)))
			}
			if began.After(end) {
				return latencies
			}
			if wait := time.Until(began); wait > 0 {
				time.Sleep(wait)
				began = time.Now()
			}
			send()
			latencies = append(latencies, time.Since(began))
		}
	})
}

func measure(worker func() []time.Duration) result {
	start, cpuBefore := time.Now(), cpuTime()
	perWorker := make([][]time.Duration, *workers)
	var running sync.WaitGroup
	for index := range perWorker {
		running.Add(1)
		go func(index int) {
			defer running.Done()
			perWorker[index] = worker()
		}(index)
	}
	running.Wait()
	elapsed, cpu := time.Since(start), cpuTime()-cpuBefore

	latencies := slices.Concat(perWorker...)
	count := len(latencies)
	if count == 0 {
		log.Fatal("no request was sent")
	}
	slices.Sort(latencies)
	millis := func(percent int) float64 { return latencies[(count-1)*percent/100].Seconds() * 1e3 }
	return result{count, elapsed.Seconds(), millis(50), millis(99), millis(100), cpu.Seconds() * 1e6 / float64(count)}
}

func cpuTime() time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		log.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// connect returns once the client has had a reply for each server, so that connecting isn't measured.
func connect() load {
	servers := strings.Split(*endpoints, ",")
	client := must(clientv3.New(clientv3.Config{Endpoints: servers, Logger: zap.NewNop()}))
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	for range servers {
		must(client.Get(ctx, keyName(0)))
	}
	value := make([]byte, *valueSize)
	rand.New(rand.NewSource(1)).Read(value)
	return load{context.Background(), client, string(value)}
}

func main() {
	log.SetFlags(0)
	log.SetPrefix("etcd-load: ")
	flag.Parse()
	modes := map[string]func(load) result{
		"fill":    load.fill,
		"put":     func(l load) result { return repeat(func() func() { return l.put }) },
		"get":     func(l load) result { return repeat(func() func() { return l.get }) },
		"page":    func(l load) result { return repeat(l.newPager) },
		"compact": load.putDuringCompaction,
	}
	run, known := modes[*mode]
	if !known || *endpoints == "" || *keys < 1 || *workers < 1 || *valueSize < 0 || flag.NArg() > 0 {
		flag.Usage()
		os.Exit(2)
	}
	fmt.Println(string(must(json.Marshal(run(connect())))))
}
