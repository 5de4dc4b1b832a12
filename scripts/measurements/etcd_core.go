// The work of eraft-bench's core.steps.N and core.single.N, done by RawNode of etcd's raft, for compare_benchmarks.py.
//
// One thread passes messages through a queue; disk writes complete immediately; the leader handles all replies to a round together;
// logs are compacted at 1,024 entries. CPU time is the whole process's, to include the garbage collector. etcd sends the commit index
// in separate messages, so a batch needs twice as many as in eraft: equal messages/s are half as many commands.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"syscall"
	"time"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

const (
	leaderID        = 1
	commandBytes    = 128
	compactionAt    = 1024
	warmingMessages = 20_000 // for each voter
	timedMessages   = 500_000
)

type voter struct {
	*raft.RawNode
	disk *raft.MemoryStorage
}

type cluster struct {
	voters        []voter // by id; none at 0
	inFlight, old []raftpb.Message
	taken         int
}

type figure struct {
	Name  string  `json:"name"`
	Unit  string  `json:"unit"`
	Value float64 `json:"value"`
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func processorTime() time.Duration {
	var usage syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// elect makes a cluster whose voters all begin with one snapshot of its configuration, and lets the first of them win.
func elect(size uint64) *cluster {
	first := raftpb.Snapshot{Metadata: raftpb.SnapshotMetadata{Index: 1, Term: 1}}
	for id := uint64(1); id <= size; id++ {
		first.Metadata.ConfState.Voters = append(first.Metadata.ConfState.Voters, id)
	}
	c := &cluster{voters: make([]voter, size+1)}
	for _, id := range first.Metadata.ConfState.Voters {
		disk := raft.NewMemoryStorage()
		check(disk.ApplySnapshot(first))
		node, err := raft.NewRawNode(&raft.Config{
			ID: id, Storage: disk, HeartbeatTick: 1, ElectionTick: 10, MaxInflightMsgs: 256, MaxSizePerMsg: 1 << 20,
			Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
		})
		check(err)
		c.voters[id] = voter{node, disk}
	}
	check(c.voters[leaderID].Campaign())
	c.settle()
	return c
}

// endTurn does all that a voter wants done.
func (c *cluster) endTurn(id uint64) {
	for v := c.voters[id]; v.HasReady(); {
		ready := v.Ready()
		check(v.disk.Append(ready.Entries))
		if !raft.IsEmptyHardState(ready.HardState) {
			check(v.disk.SetHardState(ready.HardState))
		}
		c.inFlight = append(c.inFlight, ready.Messages...)
		v.Advance(ready)
		if applied := ready.CommittedEntries; len(applied) > 0 {
			oldest, err := v.disk.FirstIndex()
			check(err)
			if newest := applied[len(applied)-1].Index; newest > oldest+compactionAt {
				check(v.disk.Compact(newest))
			}
		}
	}
}

// settle ends the leader's turn, and delivers until no messages are left.
func (c *cluster) settle() {
	for c.endTurn(leaderID); len(c.inFlight) > 0; c.endTurn(leaderID) {
		c.old, c.inFlight = c.inFlight, c.old[:0]
		c.taken += len(c.old)
		for _, message := range c.old {
			check(c.voters[message.To].Step(message))
			if message.To != leaderID {
				c.endTurn(message.To)
			}
		}
	}
}

// replicate proposes batches until this many messages are handled, and returns messages per CPU second.
func (c *cluster) replicate(batch, messages int) float64 {
	command, taken, began := make([]byte, commandBytes), c.taken, processorTime()
	for c.taken < taken+messages {
		entries := make([]raftpb.Entry, batch)
		for place := range entries {
			entries[place].Data = command
		}
		check(c.voters[leaderID].Step(raftpb.Message{Type: raftpb.MsgProp, From: leaderID, Entries: entries}))
		c.settle()
	}
	return float64(c.taken-taken) / (processorTime() - began).Seconds()
}

func main() {
	output := flag.String("output", "", "the file that the figures are written to, as eraft-bench writes them")
	flag.Parse()
	var figures []figure
	for load, batch := range map[string]int{"steps": 8, "single": 1} {
		for _, size := range []uint64{3, 5, 31} {
			c := elect(size)
			c.replicate(batch, warmingMessages*int(size))
			figures = append(figures, figure{fmt.Sprintf("core.%s.%d", load, size), "messages/s", c.replicate(batch, timedMessages)})
		}
	}
	text, err := json.Marshal(figures)
	check(err)
	check(os.WriteFile(*output, text, 0o644))
}
