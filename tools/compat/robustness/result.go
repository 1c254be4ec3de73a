package main

import (
	"context"
	"fmt"
	"regexp"

	"go.etcd.io/etcd/tests/v3/framework/e2e"
	"go.etcd.io/etcd/tests/v3/robustness/client"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"go.uber.org/zap"
)

// The checks of a round, and what they found.

type result struct {
	Traffic, Plant string
	Seed           int64
	Settings       string
	Faults         map[string]int
	Verdict        string // passed, failed, or undecided if the search for a linearization took too long
	Problems       []string
	Checks         map[string]string
	Errors         map[string]int

	Operations, Failed, Persisted, Watches, Events, LocalReads, Snapshots int
	Terms                                                                 int64
}

func (r *result) check(name string, err error) {
	r.Checks[name] = "ok"
	if err != nil {
		r.Checks[name] = "FAILED"
		r.Problems = append(r.Problems, fmt.Sprintf("%s: %.300s", name, err))
	}
}

func (r *result) tally(reports []report.ClientReport, persisted []model.EtcdRequest) {
	numbers := regexp.MustCompile(`[0-9][0-9a-f.:]*`)
	r.Persisted, r.Errors = len(persisted), map[string]int{}
	for _, one := range reports {
		r.Watches += len(one.Watch)
		r.Events += one.WatchEventCount()
		for _, op := range one.KeyValue {
			if text := op.Output.(model.MaybeEtcdResponse).Error; text == "" {
				r.Operations++
			} else {
				r.Failed++
				r.Errors[numbers.ReplaceAllString(text, "N")]++
			}
		}
	}
}

func (r *result) validate(lg *zap.Logger, kind traffic.Traffic, reports []report.ClientReport, persisted []model.EtcdRequest) {
	config := validate.Config{ExpectRevisionUnique: kind.ExpectUniqueRevision()}
	found := validate.ValidateAndReturnVisualize(lg, config, withoutLostCalls(reports, persisted), persisted, *searchTime)
	record := func(name string, part validate.Result) {
		switch part.Status {
		case validate.Unknown:
			r.Checks[name] = "not run"
		case validate.Timeout, validate.DeadlineExceeded:
			r.Checks[name], r.Verdict = "undecided", "undecided"
		default:
			r.check(name, part.Error())
		}
	}
	record("etcd: assumptions", found.Assumptions)
	record("etcd: linearizable", found.Linearization.Result)
	record("etcd: reads at a revision", found.Serializable)
	if found.Linearization.Error() != nil {
		// Their validation stops there. The watches can be judged all the same, with the first read as the whole history.
		watches := []report.ClientReport{reports[0]}
		for _, one := range reports[1:] {
			watches = append(watches, report.ClientReport{ClientID: one.ClientID, Watch: one.Watch})
		}
		found = validate.ValidateAndReturnVisualize(lg, config, watches, persisted, *searchTime)
	}
	record("etcd: watch", found.Watch)
}

// reachable is as much of a process of etcd's test framework as its comparison of hashes needs.
type reachable struct {
	e2e.EtcdProcess
	endpoint string
}

func (p reachable) EndpointsGRPC() []string { return []string{p.endpoint} }

func compareHashes(voters []*machine) error {
	theirs := &e2e.EtcdProcessCluster{}
	for _, m := range voters {
		theirs.Procs = append(theirs.Procs, reachable{endpoint: m.endpoint()})
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	return client.CheckEndOfTestHashKV(ctx, theirs)
}

// Every put of the traffic has a value of its own, except those of Kubernetes' compactor.
func writtenOnce(persisted []model.EtcdRequest) error {
	seen := map[model.PutOptions]bool{}
	for _, request := range persisted {
		if request.Type != model.Txn {
			continue
		}
		for _, op := range request.Txn.AllOperations() {
			if op.Type != model.PutOperation || op.Put.Key == "compact_rev_key" {
				continue
			}
			if seen[op.Put] {
				return fmt.Errorf("twice in the log: %+v", op.Put)
			}
			seen[op.Put] = true
		}
	}
	return nil
}

func firstOf(problems []string) error {
	if len(problems) == 0 {
		return nil
	}
	return fmt.Errorf("%s (1 of %d)", problems[0], len(problems))
}
