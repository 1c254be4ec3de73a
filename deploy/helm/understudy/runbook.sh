#!/usr/bin/env bash
# Disaster recovery for a release of this chart: docs/disasters.md. Each command checks what it needs before it stops a
# pod, verifies before it deletes, and stops at the first error. After an error or an interrupt, run it again.
# shellcheck disable=SC2016 # The $ in single quotes is jq's.
set -euo pipefail

usage() {
  cat <<'END'
usage: runbook.sh COMMAND STATEFULSET [OPTIONS] [-- FLAGS OF CTL]

commands:
  recover   keep the volume with the most recent log, and delete the others
  restore   replace all volumes with the newest backup, or with --snapshot
  erase     delete all volumes, and start a new cluster

options:
  --yes                  delete without asking
  -n, --namespace NAME   default: that of kubectl's context
  --survivor ORDINAL     recover this pod's volume, without comparing it with the others
  --snapshot FILE        restore this local file, of Understudy or of etcd
  --replicas COUNT       how many pods to start afterwards; default: as many as before
  --attach-timeout TIME  how long recover waits for a volume that no running pod has; default: 1m

Flags after -- go to "ctl recover" or "ctl backup|snapshot restore", such as --salvage, --to-time or --access.
Needs kubectl and jq.
END
}

readonly VOLUME=/var/lib/understudy
readonly DATA=$VOLUME/data TIMEOUT=10m

fail() {
  echo "error: $1" >&2
  exit "${2:-1}"
}

kube() { kubectl ${namespace:+"--namespace=$namespace"} "$@"; }
field() { jq --raw-output "$@" <<<"$statefulset"; }

# The pods or claims that are called PREFIX-ORDINAL. A label would also select those of other programs.
numbered() {
  kube get "$1" --output=json | jq --arg pattern "^$2-[0-9]+$" '.items[] | select(.metadata.name | test($pattern))'
}
claims() { numbered pvc "data-$name" | jq --raw-output --arg except "${1:-}" '.metadata.name | select(. != $except)'; }

confirm() {
  echo "This deletes the claims: $(xargs <<<"${1:-none}")"
  if $yes; then return; fi
  local answer
  read -r -p "Type \"$name\" to continue: " answer || true
  [ "$answer" = "$name" ] || fail 'nothing was deleted; add --yes to continue without a question'
}

# Each argument is what "kubectl auth can-i" takes.
check_permissions() {
  local request missing=''
  for request in "$@"; do
    # shellcheck disable=SC2086 # It has several words.
    kube auth can-i --quiet $request || missing+=", $request"
  done
  [ -z "$missing" ] || fail "you lack these permissions: ${missing#, }"
}

# Kubernetes never confirms that a pod on a dead node has stopped. Without access to nodes, only an overdue pod shows that.
check_pods_can_stop() {
  local nodes stuck
  nodes=$(kube get nodes --output=json 2>/dev/null |
    jq '[.items[] | select(any(.status.conditions[]?; .type == "Ready" and .status == "Unknown")).metadata.name]') || nodes='[]'
  stuck=$(numbered pods "$name" | jq --raw-output --argjson nodes "$nodes" '
    select((.spec.nodeName | IN($nodes[])) or (.metadata.deletionTimestamp | . != null and . < (now - 60 | todate)))
    | "\(.metadata.name) (\(.spec.nodeName))"')
  [ -z "$stuck" ] ||
    fail "these pods cannot be stopped: $(xargs <<<"$stuck"). Bring their nodes back, or power them off and run \"kubectl delete node\""
}

stop_pods() {
  local pods pod
  # For a second run, which finds 0 replicas.
  kube annotate statefulset "$name" --overwrite "understudy/replicas=$replicas" >/dev/null
  kube scale statefulset "$name" --replicas=0
  stopped=true
  pods=$(numbered pods "$name" | jq --raw-output .metadata.name)
  for pod in $pods; do kube delete pod "$pod" --ignore-not-found --timeout=$TIMEOUT; done
}

check_stopped() {
  [ "$(kube get statefulset "$name" --output='jsonpath={.spec.replicas}')" = 0 ] ||
    fail "something has scaled $name up; suspend GitOps syncs and autoscalers"
}

delete_claims() {
  local claim
  check_stopped
  for claim in $1; do kube delete pvc "$claim" --ignore-not-found --timeout=$TIMEOUT; done
}

# A pause comes back with the data, and would keep the empty pods from getting a copy and a vote.
resume_automation() {
  kube wait "statefulset/$name" --for="jsonpath={.status.replicas}=$replicas" --timeout=$TIMEOUT >/dev/null
  kube wait "pod/$1" --for=condition=Ready --timeout=$TIMEOUT >/dev/null ||
    fail "$1 is not ready; \"kubectl logs $1\" says why"
  # The data may have another password for root than the release.
  kube exec "$1" --container=understudy -- ctl resume ||
    echo 'warning: if the automation was paused, the other pods wait until root runs "ctl resume"'
}

# Data that is recovered or restored keeps its defaults for compaction and quota.
clear_record() {
  local record
  record=$(kube get configmap "$name-cluster" --ignore-not-found --output=name)
  [ -z "$record" ] ||
    kube patch "$record" --type=merge --patch='{"data": {"clusterId": null, "voters": null, "failureTolerance": null}}'
}

# $1 is the ordinal of the pod that has the data, if there is one.
start_pods() {
  # Last, since the record keeps empty pods from bootstrapping if a run is interrupted.
  if [ -n "${1:-}" ]; then clear_record; else kube delete configmap "$name-cluster" --ignore-not-found; fi
  kube scale statefulset "$name" --replicas="$replicas"
  stopped=false
  kube annotate statefulset "$name" understudy/replicas- >/dev/null
  if [ -n "${1:-}" ]; then resume_automation "$name-$1"; fi
  kube rollout status "statefulset/$name" --timeout=$TIMEOUT
}

# Starts an idle pod with the release's image, user, secrets and tolerations, on the claim $1 or on an empty directory.
# It lacks the labels that Services select. $2 is how long to wait for it, and $3 what to advise if it does not start.
open_pod() {
  close_pod
  echo "Starting the pod $name-runbook${1:+ on $1}"
  field --arg name "$name-runbook" --arg claim "$1" '
    (.spec.selector.matchLabels | keys | map([.])) as $selected
    | .spec.template + {apiVersion: "v1", kind: "Pod"}
    | .metadata.name = $name
    | .metadata.labels |= delpaths($selected)
    | del(.spec.topologySpreadConstraints, .spec.affinity.podAntiAffinity)
    | .spec.restartPolicy = "Never"
    | .spec.volumes += [{name: "data"} + if $claim == "" then {emptyDir: {}} else {persistentVolumeClaim: {claimName: $claim}} end]
    | .spec.containers[0] |= del(.args, .ports, .startupProbe, .livenessProbe, .readinessProbe)
    | .spec.containers[0].command = ["node", "-e", "process.on(`SIGTERM`, () => process.exit()); setTimeout(() => {}, 864e5)"]
  ' | kube create --filename=- >/dev/null ||
    fail "the pod was refused. If a quota allows no further pod, scale $name to 0, and add --replicas=$replicas"
  kube wait "pod/$name-runbook" --for=condition=Ready --timeout="${2:-$TIMEOUT}" >/dev/null ||
    fail "the pod has not started; \"kubectl events --for pod/$name-runbook\" says why${3:+. $3}"
}
close_pod() { kube delete pod "$name-runbook" --ignore-not-found --timeout=$TIMEOUT >/dev/null; }
in_pod() { kube exec "$name-runbook" --container=understudy -- "$@"; }
ctl() { in_pod ctl "$@" ${ctl_flags[@]+"${ctl_flags[@]}"}; }

# A claim outlives its disk. Unless its pod runs, only another pod can show that the volume still attaches.
check_volumes_attach() {
  local running claim unused='' advice
  running=$(numbered pods "$name" | jq --raw-output 'select(.status.phase == "Running") | "data-" + .metadata.name')
  for claim in $1; do grep -qxF "$claim" <<<"$running" || unused+=" $claim"; done
  if [ -z "$unused" ]; then return; fi
  advice='If a volume is lost, choose another with --survivor ORDINAL; "ctl status" in a running pod names the most recent log'
  echo "No running pod has the claims:$unused. $advice"
  for claim in $unused; do open_pod "$claim" "$attach_timeout" "$advice. If it is only slow, raise --attach-timeout"; done
}

# Fails if the image issues lost revisions again. $1 is the help of its "ctl recover", which gained that flag with the rule.
check_image() {
  [[ $1 == *--discard-backed-up-writes* || ${ctl_flags[*]-} == *--bump-revision* ]] ||
    fail 'this image is of an earlier release, and would issue lost revisions again; use runbook.sh of that release' 2
}

# Checks the flags for "ctl recover" against the release's image.
check_recover_flags() {
  local help flag
  open_pod ''
  help=$(in_pod ctl recover --help && in_pod ctl --help)
  for flag in ${ctl_flags[@]+"${ctl_flags[@]}"}; do
    [[ $flag != --* || $help == *" ${flag%%=*}"[\ ,]* ]] || fail "\"ctl recover\" of this image has no flag ${flag%%=*}" 2
  done
  check_image "$help"
}

# Sets $survivor. A volume that cannot be read stops the comparison, since it may have the most recent log.
choose_survivor() {
  local all claim has_log logs=''
  all=$(claims)
  for claim in $all; do
    open_pod "$claim"
    has_log=$(in_pod node -p "['wal/identity', 'state/CURRENT'].some((file) => fs.statSync('$DATA/member/' + file, { throwIfNoEntry: false }))")
    if [ "$has_log" = false ]; then continue; fi
    logs+=$(ctl recover $DATA --dry-run --write-out=json | jq --arg ordinal "${claim##*-}" '. + {$ordinal}') ||
      fail "$claim cannot be compared; choose a volume with --survivor"
  done
  jq --raw-output '"pod \(.ordinal): cluster \(.clusterId), last term \(.lastTerm), last index \(.lastIndex)"' <<<"$logs"
  case $(jq --slurp 'map(.clusterId) | unique | length' <<<"$logs") in
  0) fail "no volume has a member's log; restore a backup" ;;
  1) survivor=$(jq --slurp --raw-output 'reverse | max_by([.lastTerm, .lastIndex]).ordinal' <<<"$logs") ;;
  *) fail 'the volumes belong to different clusters; choose one with --survivor' ;;
  esac
}

recover() {
  local needed others
  check_permissions {get,patch}" configmap/$name-cluster"
  if [ -n "$survivor" ]; then
    needed=data-$name-$survivor
    kube get pvc "$needed" >/dev/null
  elif [ "$(field '.status.readyReplicas // 0')" != 0 ]; then
    fail "$name has ready pods, so it has a quorum; to recover anyway, choose a volume with --survivor"
  else
    needed=$(claims)
  fi
  check_recover_flags
  check_volumes_attach "$needed"
  stop_pods
  if [ -z "$survivor" ]; then choose_survivor; fi
  others=$(claims "data-$name-$survivor")
  echo "Pod $survivor is the survivor"
  open_pod "data-$name-$survivor"
  if ! $yes; then ctl recover $DATA --dry-run; fi
  confirm "$others"
  check_stopped
  ctl recover $DATA --yes ||
    fail "no claim was deleted. To restore the backups instead, run \"$0 restore $name --namespace=$namespace\". To pass a flag that ctl names, append it after --"
  close_pod
  delete_claims "$others"
  if [ "$survivor" -ge "$replicas" ]; then
    replicas=$((survivor + 1))
    echo "Starting $replicas pods to include the survivor; scale down when they are ready"
  fi
  start_pods "$survivor"
}

# Restores pod 0 as a cluster of one, on the claim $1 or as a trial.
restore_to() {
  local source=(backup restore) url
  url=$(field '.metadata | .namespace as $here | .annotations["understudy/peer-urls"] | sub("-peers[.][^.]+"; "-peers.\($here)")')
  url=${url/\*/$name-0}:2380
  open_pod "$1"
  if [ -n "$snapshot" ]; then
    # "kubectl cp" needs tar, which the image lacks.
    kube exec --stdin "$name-runbook" --container=understudy -- \
      node -e "process.stdin.pipe(fs.createWriteStream('/tmp/snapshot'))" <"$snapshot"
    source=(snapshot restore /tmp/snapshot)
    check_image "$(in_pod ctl recover --help)"
  fi
  ctl "${source[@]}" --data-dir=$DATA --name="$name-0" --initial-cluster="$name-0=$url" --initial-advertise-peer-urls="$url" \
    --initial-cluster-token="$name-$(date +%s)-$RANDOM"
  close_pod
}

delete_all_claims() {
  local all
  all=$(claims)
  confirm "$all"
  stop_pods
  delete_claims "$all"
}

# For a cluster that does not descend from the backups: it writes to another cluster's prefix only when told to.
warn_about_backups() {
  field '.spec.template.spec.containers[0].env[] | select(.name == "UNDERSTUDY_BACKUP_URL")
    | "warning: the new cluster makes no backups while \(.value) has those of the old one; run \"ctl backup reset\" in a pod, or set backup.url to a new prefix"'
}

restore() {
  check_permissions {get,patch}" configmap/$name-cluster" 'create pvc'
  echo 'Verifying with a trial restore'
  restore_to ''
  delete_all_claims
  field --arg name "data-$name-0" '.spec | {
    apiVersion: "v1", kind: "PersistentVolumeClaim",
    metadata: {$name, labels: .selector.matchLabels}, spec: .volumeClaimTemplates[0].spec
  }' | kube create --filename=-
  restore_to "data-$name-0"
  start_pods 0
  if [ -n "$snapshot" ]; then warn_about_backups; fi
}

erase() {
  check_permissions "delete configmap/$name-cluster"
  [ "$(field 'any(.spec.template.spec.containers[0].args[]; test("^--backup-restore=(always|if-any)"))')" = false ] ||
    fail 'the new cluster would start from a backup; set backup.restore=never first'
  delete_all_claims
  start_pods
  warn_about_backups
}

clean_up() {
  close_pod
  if $stopped; then echo "$name is left at 0 of $replicas replicas; fix the error, and run this command again" >&2; fi
}

yes=false stopped=false namespace='' survivor='' snapshot='' replicas='' attach_timeout=1m words=() ctl_flags=()
while [ $# -gt 0 ]; do
  case $1 in
  -h | --help) usage && exit ;;
  --) ctl_flags=("${@:2}") && break ;;
  --yes) yes=true ;;
  --namespace=* | --survivor=* | --snapshot=* | --replicas=* | --attach-timeout=*) set -- "${1%%=*}" "${1#*=}" "${@:2}" && continue ;;
  -n | --namespace) namespace=${2:?$1 needs a value} && shift ;;
  --survivor) survivor=${2:?$1 needs a value} && shift ;;
  --snapshot) snapshot=${2:?$1 needs a value} && shift ;;
  --replicas) replicas=${2:?$1 needs a value} && shift ;;
  --attach-timeout) attach_timeout=${2:?$1 needs a value} && shift ;;
  -*) fail "unknown option $1; see --help" 2 ;;
  *) words+=("$1") ;;
  esac
  shift
done
if [ ${#words[@]} != 2 ]; then usage >&2 && exit 2; fi
action=${words[0]} name=${words[1]}
[[ $action =~ ^(recover|restore|erase)$ ]] || fail "unknown command $action; see --help" 2
[[ -z $survivor || ($action = recover && $survivor =~ ^[0-9]+$) ]] || fail '--survivor needs the command recover, and an ordinal' 2
[[ -z $snapshot || ($action = restore && -f $snapshot) ]] || fail '--snapshot needs the command restore, and a file' 2
[[ $attach_timeout =~ ^[1-9][0-9]*[smh]$ ]] || fail '--attach-timeout needs a time such as 90s or 5m' 2
# With these flags, ctl would succeed without writing the data that replaces the deleted claims.
for flag in ${ctl_flags[@]+"${ctl_flags[@]}"}; do
  [[ $action != erase && ! $flag =~ ^(-h|--help|--dry-run|--data-dir) ]] || fail "$action cannot pass $flag to ctl" 2
done
for program in kubectl jq; do command -v $program >/dev/null || fail "$program is not installed"; done

statefulset=$(kube get statefulset "$name" --output=json)
namespace=$(field .metadata.namespace)
[ "$(field '.metadata.annotations["understudy/peer-urls"]')" != null ] || fail "$name is not a StatefulSet of this chart"
[ "$(field .spec.persistentVolumeClaimRetentionPolicy.whenScaled)" != Delete ] ||
  fail 'stopping the pods would delete their volumes; set persistence.whenScaled=Retain first'
replicas=${replicas:-$(field '(.spec.replicas | select(. > 0)) // .metadata.annotations["understudy/replicas"]')}
[[ $replicas =~ ^[1-9][0-9]*$ ]] || fail 'set --replicas to the number of pods to start, 1 or more' 2

echo "StatefulSet $name in the namespace $namespace"
check_permissions "patch statefulset/$name" "patch statefulset/$name --subresource=scale" 'delete pods' 'delete pvc'
check_pods_can_stop
trap clean_up EXIT
case $action in
recover) recover ;;
restore) restore ;;
erase) erase ;;
esac
