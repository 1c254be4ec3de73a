package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"slices"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
)

// The calls of a round, as the validation gets them and as a file.

// repeatable names a request that several calls may have made, so that etcd's validation cannot find it in the log.
func repeatable(request model.EtcdRequest) string {
	switch request.Type {
	case model.LeaseGrant:
		return fmt.Sprint("grant ", request.LeaseGrant.LeaseID)
	case model.LeaseRevoke:
		return fmt.Sprint("revoke ", request.LeaseRevoke.LeaseID)
	case model.Compact:
		return fmt.Sprint("compact ", request.Compact.Revision)
	case model.Txn:
		ops := request.Txn.OperationsOnSuccess
		if len(ops) == 1 && ops[0].Type == model.DeleteOperation {
			return fmt.Sprint("delete ", ops[0].Delete.Key, request.Txn.Conditions)
		}
	}
	return ""
}

// withoutLostCalls leaves out failed calls that the log has no entry for; each would double the search. This cannot
// hide a violation: the model allows a failed call to have had no effect, so it only has fewer ways to explain a history.
func withoutLostCalls(reports []report.ClientReport, persisted []model.EtcdRequest) []report.ClientReport {
	unexplained := map[string]int{}
	for _, request := range persisted {
		if name := repeatable(request); request.Type == model.LeaseRevoke {
			unexplained[name] = 1 // only the first has an effect
		} else {
			unexplained[name]++
		}
	}
	var failed []porcupine.Operation
	for _, one := range reports {
		for _, op := range one.KeyValue {
			if name := repeatable(op.Input.(model.EtcdRequest)); op.Output.(model.MaybeEtcdResponse).Error == "" {
				unexplained[name]--
			} else if name != "" {
				failed = append(failed, op)
			}
		}
	}
	slices.SortFunc(failed, func(a, b porcupine.Operation) int { return cmp.Compare(a.Call, b.Call) })
	lost := map[[2]int64]bool{}
	for _, op := range failed {
		name := repeatable(op.Input.(model.EtcdRequest))
		lost[[2]int64{int64(op.ClientId), op.Call}] = unexplained[name] <= 0
		unexplained[name]--
	}
	reports = slices.Clone(reports)
	for i := range reports {
		reports[i].KeyValue = slices.DeleteFunc(slices.Clone(reports[i].KeyValue), func(op porcupine.Operation) bool {
			return lost[[2]int64{int64(op.ClientId), op.Call}]
		})
	}
	return reports
}

func writeHistory(path string, reports []report.ClientReport, persisted []model.EtcdRequest) {
	data, err := json.Marshal(map[string]any{"reports": reports, "persisted": persisted})
	must(err)
	must(os.WriteFile(path, data, 0o644))
}

// readHistory reads the history.json of a round that did not pass.
func readHistory(path string) (reports []report.ClientReport, persisted []model.EtcdRequest) {
	var saved struct {
		Persisted []model.EtcdRequest
		Reports   []struct {
			ClientID int
			Watch    []model.WatchOperation
			KeyValue []struct {
				ClientId     int
				Input        model.EtcdRequest
				Output       model.MaybeEtcdResponse
				Call, Return int64
			}
		}
	}
	data, err := os.ReadFile(path)
	must(err)
	must(json.Unmarshal(data, &saved))
	for _, one := range saved.Reports {
		read := report.ClientReport{ClientID: one.ClientID, Watch: one.Watch}
		for _, op := range one.KeyValue {
			read.KeyValue = append(read.KeyValue, porcupine.Operation{ClientId: op.ClientId, Input: op.Input, Output: op.Output, Call: op.Call, Return: op.Return})
		}
		reports = append(reports, read)
	}
	return reports, saved.Persisted
}
