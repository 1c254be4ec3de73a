// Generated from proto/ by scripts/generate.ts; edit those instead. Messages of the package understudy-v1.
import { describeField, type EnumDescriptor, type MessageType } from '../message-type.js';

import { EMPTY_BYTES, WireReader } from '../wire/wire-reader.js';
import {
  sizeOfBigint,
  sizeOfInt32,
  sizeOfInt64,
  sizeOfLength,
  sizeOfString,
  sizeOfUint32,
  sizeOfUint64,
} from '../wire/wire-size.js';
import { beginMessage, type WireWriter } from '../wire/wire-writer.js';

import {
  User,
  readUser,
  sizeUser,
  writeUser,
  Permission,
  readPermission,
  sizePermission,
  writePermission,
  Role,
  readRole,
  sizeRole,
  writeRole,
} from './authpb.js';
import {
  ResponseHeader,
  readResponseHeader,
  sizeResponseHeader,
  writeResponseHeader,
  LeaseGrantRequest,
  readLeaseGrantRequest,
  sizeLeaseGrantRequest,
  writeLeaseGrantRequest,
  Member,
  readMember,
  sizeMember,
  writeMember,
} from './etcdserverpb.js';

/** `understudy.v1.AddMemberRequest.AddedRole`. A decoded message may hold any other 32-bit number that its sender chose. */
export const AddedRole = { JOIN: 0, LEARNER: 1, READER: 2, VOTER: 3 } as const;
export type AddedRole = (typeof AddedRole)[keyof typeof AddedRole];
export const AddedRoleEnum: EnumDescriptor = {
  typeName: 'understudy.v1.AddMemberRequest.AddedRole',
  numberByName: AddedRole,
  nameByNumber: new Map([
    [0, 'JOIN'],
    [1, 'LEARNER'],
    [2, 'READER'],
    [3, 'VOTER'],
  ]),
};

export type ClusterStatusRequest = Record<never, never>;

export function sizeClusterStatusRequest(_m: ClusterStatusRequest): number {
  return 0;
}

export function writeClusterStatusRequest(_m: ClusterStatusRequest, _w: WireWriter): void {}

export function readClusterStatusRequest(r: WireReader, end: number): ClusterStatusRequest {
  while (r.pos < end) {
    const tag = r.tag(end);
    r.unexpected(tag, end, 'understudy.v1.ClusterStatusRequest', ClusterStatusRequest.fields);
  }

  return {};
}

export const ClusterStatusRequest: MessageType<ClusterStatusRequest> = {
  typeName: 'understudy.v1.ClusterStatusRequest',
  fields: [],
  create(): ClusterStatusRequest {
    return {};
  },
  sizeOf: sizeClusterStatusRequest,
  encode(m: ClusterStatusRequest): Uint8Array {
    const w = beginMessage(sizeClusterStatusRequest(m));
    writeClusterStatusRequest(m, w);
    return w.take();
  },
  write: writeClusterStatusRequest,
  encodeInto(m: ClusterStatusRequest, w: WireWriter): void {
    w.reserve(sizeClusterStatusRequest(m));
    writeClusterStatusRequest(m, w);
  },
  decode(bytes: Uint8Array): ClusterStatusRequest {
    const r = new WireReader(bytes);
    return readClusterStatusRequest(r, r.end);
  },
};

export interface ClusterStatusResponse {
  header: ResponseHeader | undefined;
  leader: number;
  term: number;
  configIndex: number;
  /** a change is under way, or the configuration is joint */
  configInFlight: boolean;
  voters: number;
  answeringVoters: number;
  quorum: number;
  /** answering voters less the quorum */
  slack: number;
  /** how many more voters may fail now; at most the slack, and never below 0 */
  failureTolerance: number;
  paused: boolean;
  policyVersion: number;
  lastIndex: number;
  members: LadderMember[];
  /** what the leader is about to do */
  actions: PlannedAction[];
  /** what it holds back, and why */
  holds: PlanHold[];
  /** the plan in words */
  explain: string[];
  /** from now; 0: only when something changes */
  nextCheckMs: number;
  /** what this leader did, oldest first */
  decisions: Decision[];
  standbys: number;
  /** those that the leader sees itself */
  problems?: ProblemList | undefined;
  /** what the leader would do if it were not paused */
  pausedActions?: PlannedActionList | undefined;
  /** activeSize; absent while that is auto */
  wantedVoters?: number | undefined;
  zones?: ZoneStatusList | undefined;
  /** of the voters' oldest report of their links; absent: some are unchecked */
  linksAgeMs?: number | undefined;
  /** operator, leader or replicas; absent while activeSize is auto */
  sizeChosenBy?: string | undefined;
  security?: ClusterSecurity | undefined;
  /** only in observations of root, while the database is nearly full */
  largestPrefixes?: PrefixSizeList | undefined;
}

export function sizeClusterStatusResponse(m: ClusterStatusResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  if (m.leader !== 0) n += 1 + sizeOfUint64(m.leader);
  if (m.term !== 0) n += 1 + sizeOfUint64(m.term);
  if (m.configIndex !== 0) n += 1 + sizeOfUint64(m.configIndex);
  if (m.configInFlight) n += 2;
  if (m.voters !== 0) n += 1 + sizeOfUint64(m.voters);
  if (m.answeringVoters !== 0) n += 1 + sizeOfUint64(m.answeringVoters);
  if (m.quorum !== 0) n += 1 + sizeOfUint64(m.quorum);
  if (m.slack !== 0) n += 1 + sizeOfInt64(m.slack);
  if (m.failureTolerance !== 0) n += 1 + sizeOfUint64(m.failureTolerance);
  if (m.paused) n += 2;
  if (m.policyVersion !== 0) n += 1 + sizeOfUint64(m.policyVersion);
  if (m.lastIndex !== 0) n += 1 + sizeOfUint64(m.lastIndex);
  for (const item of m.members) n += 1 + sizeOfLength(sizeLadderMember(item));
  for (const item of m.actions) n += 1 + sizeOfLength(sizePlannedAction(item));
  for (const item of m.holds) n += 2 + sizeOfLength(sizePlanHold(item));
  for (const item of m.explain) n += 2 + sizeOfString(item);
  if (m.nextCheckMs !== 0) n += 2 + sizeOfUint64(m.nextCheckMs);
  for (const item of m.decisions) n += 2 + sizeOfLength(sizeDecision(item));
  if (m.standbys !== 0) n += 2 + sizeOfUint64(m.standbys);
  if (m.problems !== undefined) n += 2 + sizeOfLength(sizeProblemList(m.problems));
  if (m.pausedActions !== undefined) n += 2 + sizeOfLength(sizePlannedActionList(m.pausedActions));
  if (m.wantedVoters !== undefined) n += 2 + sizeOfUint64(m.wantedVoters);
  if (m.zones !== undefined) n += 2 + sizeOfLength(sizeZoneStatusList(m.zones));
  if (m.linksAgeMs !== undefined) n += 2 + sizeOfUint64(m.linksAgeMs);
  if (m.sizeChosenBy !== undefined) n += 2 + sizeOfString(m.sizeChosenBy);
  if (m.security !== undefined) n += 2 + sizeOfLength(sizeClusterSecurity(m.security));
  if (m.largestPrefixes !== undefined) n += 2 + sizeOfLength(sizePrefixSizeList(m.largestPrefixes));
  return n;
}

export function writeClusterStatusResponse(m: ClusterStatusResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  if (m.leader !== 0) {
    w.byte(16);
    w.uint64(m.leader);
  }
  if (m.term !== 0) {
    w.byte(24);
    w.uint64(m.term);
  }
  if (m.configIndex !== 0) {
    w.byte(32);
    w.uint64(m.configIndex);
  }
  if (m.configInFlight) {
    w.byte(40);
    w.bool(m.configInFlight);
  }
  if (m.voters !== 0) {
    w.byte(48);
    w.uint64(m.voters);
  }
  if (m.answeringVoters !== 0) {
    w.byte(56);
    w.uint64(m.answeringVoters);
  }
  if (m.quorum !== 0) {
    w.byte(64);
    w.uint64(m.quorum);
  }
  if (m.slack !== 0) {
    w.byte(72);
    w.int64(m.slack);
  }
  if (m.failureTolerance !== 0) {
    w.byte(80);
    w.uint64(m.failureTolerance);
  }
  if (m.paused) {
    w.byte(88);
    w.bool(m.paused);
  }
  if (m.policyVersion !== 0) {
    w.byte(96);
    w.uint64(m.policyVersion);
  }
  if (m.lastIndex !== 0) {
    w.byte(104);
    w.uint64(m.lastIndex);
  }
  for (const item of m.members) {
    w.byte(114);
    w.varint32(sizeLadderMember(item));
    writeLadderMember(item, w);
  }
  for (const item of m.actions) {
    w.byte(122);
    w.varint32(sizePlannedAction(item));
    writePlannedAction(item, w);
  }
  for (const item of m.holds) {
    w.varint32(130);
    w.varint32(sizePlanHold(item));
    writePlanHold(item, w);
  }
  for (const item of m.explain) {
    w.varint32(138);
    w.string(item);
  }
  if (m.nextCheckMs !== 0) {
    w.varint32(144);
    w.uint64(m.nextCheckMs);
  }
  for (const item of m.decisions) {
    w.varint32(154);
    w.varint32(sizeDecision(item));
    writeDecision(item, w);
  }
  if (m.standbys !== 0) {
    w.varint32(160);
    w.uint64(m.standbys);
  }
  if (m.problems !== undefined) {
    w.varint32(170);
    w.varint32(sizeProblemList(m.problems));
    writeProblemList(m.problems, w);
  }
  if (m.pausedActions !== undefined) {
    w.varint32(178);
    w.varint32(sizePlannedActionList(m.pausedActions));
    writePlannedActionList(m.pausedActions, w);
  }
  if (m.wantedVoters !== undefined) {
    w.varint32(184);
    w.uint64(m.wantedVoters);
  }
  if (m.zones !== undefined) {
    w.varint32(194);
    w.varint32(sizeZoneStatusList(m.zones));
    writeZoneStatusList(m.zones, w);
  }
  if (m.linksAgeMs !== undefined) {
    w.varint32(200);
    w.uint64(m.linksAgeMs);
  }
  if (m.sizeChosenBy !== undefined) {
    w.varint32(210);
    w.string(m.sizeChosenBy);
  }
  if (m.security !== undefined) {
    w.varint32(322);
    w.varint32(sizeClusterSecurity(m.security));
    writeClusterSecurity(m.security, w);
  }
  if (m.largestPrefixes !== undefined) {
    w.varint32(330);
    w.varint32(sizePrefixSizeList(m.largestPrefixes));
    writePrefixSizeList(m.largestPrefixes, w);
  }
}

export function readClusterStatusResponse(r: WireReader, end: number): ClusterStatusResponse {
  let header: ResponseHeader | undefined = undefined;
  let leader: number = 0;
  let term: number = 0;
  let configIndex: number = 0;
  let configInFlight: boolean = false;
  let voters: number = 0;
  let answeringVoters: number = 0;
  let quorum: number = 0;
  let slack: number = 0;
  let failureTolerance: number = 0;
  let paused: boolean = false;
  let policyVersion: number = 0;
  let lastIndex: number = 0;
  const members: LadderMember[] = [];
  const actions: PlannedAction[] = [];
  const holds: PlanHold[] = [];
  const explain: string[] = [];
  let nextCheckMs: number = 0;
  const decisions: Decision[] = [];
  let standbys: number = 0;
  let problems: ProblemList | undefined = undefined;
  let pausedActions: PlannedActionList | undefined = undefined;
  let wantedVoters: number | undefined = undefined;
  let zones: ZoneStatusList | undefined = undefined;
  let linksAgeMs: number | undefined = undefined;
  let sizeChosenBy: string | undefined = undefined;
  let security: ClusterSecurity | undefined = undefined;
  let largestPrefixes: PrefixSizeList | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 16:
        leader = r.uint64(end);
        break;
      case 24:
        term = r.uint64(end);
        break;
      case 32:
        configIndex = r.uint64(end);
        break;
      case 40:
        configInFlight = r.bool(end);
        break;
      case 48:
        voters = r.uint64(end);
        break;
      case 56:
        answeringVoters = r.uint64(end);
        break;
      case 64:
        quorum = r.uint64(end);
        break;
      case 72:
        slack = r.int64(end);
        break;
      case 80:
        failureTolerance = r.uint64(end);
        break;
      case 88:
        paused = r.bool(end);
        break;
      case 96:
        policyVersion = r.uint64(end);
        break;
      case 104:
        lastIndex = r.uint64(end);
        break;
      case 114:
        members.push(readLadderMember(r, r.nested(end)));
        break;
      case 122:
        actions.push(readPlannedAction(r, r.nested(end)));
        break;
      case 130:
        holds.push(readPlanHold(r, r.nested(end)));
        break;
      case 138:
        explain.push(r.string(end));
        break;
      case 144:
        nextCheckMs = r.uint64(end);
        break;
      case 154:
        decisions.push(readDecision(r, r.nested(end)));
        break;
      case 160:
        standbys = r.uint64(end);
        break;
      case 170:
        problems = readProblemList(r, r.nested(end));
        break;
      case 178:
        pausedActions = readPlannedActionList(r, r.nested(end));
        break;
      case 184:
        wantedVoters = r.uint64(end);
        break;
      case 194:
        zones = readZoneStatusList(r, r.nested(end));
        break;
      case 200:
        linksAgeMs = r.uint64(end);
        break;
      case 210:
        sizeChosenBy = r.string(end);
        break;
      case 322:
        security = readClusterSecurity(r, r.nested(end));
        break;
      case 330:
        largestPrefixes = readPrefixSizeList(r, r.nested(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.ClusterStatusResponse', ClusterStatusResponse.fields);
    }
  }

  return {
    header,
    leader,
    term,
    configIndex,
    configInFlight,
    voters,
    answeringVoters,
    quorum,
    slack,
    failureTolerance,
    paused,
    policyVersion,
    lastIndex,
    members,
    actions,
    holds,
    explain,
    nextCheckMs,
    decisions,
    standbys,
    problems,
    pausedActions,
    wantedVoters,
    zones,
    linksAgeMs,
    sizeChosenBy,
    security,
    largestPrefixes,
  };
}

export const ClusterStatusResponse: MessageType<ClusterStatusResponse> = {
  typeName: 'understudy.v1.ClusterStatusResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'leader', 'uint64'),
    /* @__PURE__ */ describeField(3, 'term', 'uint64'),
    /* @__PURE__ */ describeField(4, 'config_index', 'uint64'),
    /* @__PURE__ */ describeField(5, 'config_in_flight', 'bool'),
    /* @__PURE__ */ describeField(6, 'voters', 'uint64'),
    /* @__PURE__ */ describeField(7, 'answering_voters', 'uint64'),
    /* @__PURE__ */ describeField(8, 'quorum', 'uint64'),
    /* @__PURE__ */ describeField(9, 'slack', 'int64'),
    /* @__PURE__ */ describeField(10, 'failure_tolerance', 'uint64'),
    /* @__PURE__ */ describeField(11, 'paused', 'bool'),
    /* @__PURE__ */ describeField(12, 'policy_version', 'uint64'),
    /* @__PURE__ */ describeField(13, 'last_index', 'uint64'),
    /* @__PURE__ */ describeField(14, 'members', 'message', { repeated: true, messageType: () => LadderMember }),
    /* @__PURE__ */ describeField(15, 'actions', 'message', { repeated: true, messageType: () => PlannedAction }),
    /* @__PURE__ */ describeField(16, 'holds', 'message', { repeated: true, messageType: () => PlanHold }),
    /* @__PURE__ */ describeField(17, 'explain', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(18, 'next_check_ms', 'uint64'),
    /* @__PURE__ */ describeField(19, 'decisions', 'message', { repeated: true, messageType: () => Decision }),
    /* @__PURE__ */ describeField(20, 'standbys', 'uint64'),
    /* @__PURE__ */ describeField(21, 'problems', 'message', { oneof: '_problems', messageType: () => ProblemList }),
    /* @__PURE__ */ describeField(22, 'paused_actions', 'message', {
      oneof: '_paused_actions',
      messageType: () => PlannedActionList,
    }),
    /* @__PURE__ */ describeField(23, 'wanted_voters', 'uint64', { oneof: '_wanted_voters' }),
    /* @__PURE__ */ describeField(24, 'zones', 'message', { oneof: '_zones', messageType: () => ZoneStatusList }),
    /* @__PURE__ */ describeField(25, 'links_age_ms', 'uint64', { oneof: '_links_age_ms' }),
    /* @__PURE__ */ describeField(26, 'size_chosen_by', 'string', { oneof: '_size_chosen_by' }),
    /* @__PURE__ */ describeField(40, 'security', 'message', {
      oneof: '_security',
      messageType: () => ClusterSecurity,
    }),
    /* @__PURE__ */ describeField(41, 'largest_prefixes', 'message', {
      oneof: '_largest_prefixes',
      messageType: () => PrefixSizeList,
    }),
  ],
  create(init?: Partial<ClusterStatusResponse>): ClusterStatusResponse {
    return {
      header: init?.header,
      leader: init?.leader ?? 0,
      term: init?.term ?? 0,
      configIndex: init?.configIndex ?? 0,
      configInFlight: init?.configInFlight ?? false,
      voters: init?.voters ?? 0,
      answeringVoters: init?.answeringVoters ?? 0,
      quorum: init?.quorum ?? 0,
      slack: init?.slack ?? 0,
      failureTolerance: init?.failureTolerance ?? 0,
      paused: init?.paused ?? false,
      policyVersion: init?.policyVersion ?? 0,
      lastIndex: init?.lastIndex ?? 0,
      members: init?.members ?? [],
      actions: init?.actions ?? [],
      holds: init?.holds ?? [],
      explain: init?.explain ?? [],
      nextCheckMs: init?.nextCheckMs ?? 0,
      decisions: init?.decisions ?? [],
      standbys: init?.standbys ?? 0,
      problems: init?.problems,
      pausedActions: init?.pausedActions,
      wantedVoters: init?.wantedVoters,
      zones: init?.zones,
      linksAgeMs: init?.linksAgeMs,
      sizeChosenBy: init?.sizeChosenBy,
      security: init?.security,
      largestPrefixes: init?.largestPrefixes,
    };
  },
  sizeOf: sizeClusterStatusResponse,
  encode(m: ClusterStatusResponse): Uint8Array {
    const w = beginMessage(sizeClusterStatusResponse(m));
    writeClusterStatusResponse(m, w);
    return w.take();
  },
  write: writeClusterStatusResponse,
  encodeInto(m: ClusterStatusResponse, w: WireWriter): void {
    w.reserve(sizeClusterStatusResponse(m));
    writeClusterStatusResponse(m, w);
  },
  decode(bytes: Uint8Array): ClusterStatusResponse {
    const r = new WireReader(bytes);
    return readClusterStatusResponse(r, r.end);
  },
};

export interface PrefixSizeList {
  /** all keys, then up to ten prefixes, largest first; none until the first count has ended */
  items: PrefixSize[];
  /** since 1970: when the count ended */
  timeMs: number;
}

export function sizePrefixSizeList(m: PrefixSizeList): number {
  let n = 0;
  for (const item of m.items) n += 1 + sizeOfLength(sizePrefixSize(item));
  if (m.timeMs !== 0) n += 1 + sizeOfUint64(m.timeMs);
  return n;
}

export function writePrefixSizeList(m: PrefixSizeList, w: WireWriter): void {
  for (const item of m.items) {
    w.byte(10);
    w.varint32(sizePrefixSize(item));
    writePrefixSize(item, w);
  }
  if (m.timeMs !== 0) {
    w.byte(16);
    w.uint64(m.timeMs);
  }
}

export function readPrefixSizeList(r: WireReader, end: number): PrefixSizeList {
  const items: PrefixSize[] = [];
  let timeMs: number = 0;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        items.push(readPrefixSize(r, r.nested(end)));
        break;
      case 16:
        timeMs = r.uint64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.PrefixSizeList', PrefixSizeList.fields);
    }
  }

  return { items, timeMs };
}

export const PrefixSizeList: MessageType<PrefixSizeList> = {
  typeName: 'understudy.v1.PrefixSizeList',
  fields: [
    /* @__PURE__ */ describeField(1, 'items', 'message', { repeated: true, messageType: () => PrefixSize }),
    /* @__PURE__ */ describeField(2, 'time_ms', 'uint64'),
  ],
  create(init?: Partial<PrefixSizeList>): PrefixSizeList {
    return { items: init?.items ?? [], timeMs: init?.timeMs ?? 0 };
  },
  sizeOf: sizePrefixSizeList,
  encode(m: PrefixSizeList): Uint8Array {
    const w = beginMessage(sizePrefixSizeList(m));
    writePrefixSizeList(m, w);
    return w.take();
  },
  write: writePrefixSizeList,
  encodeInto(m: PrefixSizeList, w: WireWriter): void {
    w.reserve(sizePrefixSizeList(m));
    writePrefixSizeList(m, w);
  },
  decode(bytes: Uint8Array): PrefixSizeList {
    const r = new WireReader(bytes);
    return readPrefixSizeList(r, r.end);
  },
};

export interface PrefixSize {
  /** or a whole key; empty: all keys */
  prefix: Uint8Array;
  /** that exist now */
  keys: number;
  /** of all versions; the quota limits this */
  bytes: number;
  /** the part that a compaction can free */
  historyBytes: number;
}

export function sizePrefixSize(m: PrefixSize): number {
  let n = 0;
  if (m.prefix.length > 0) n += 1 + sizeOfLength(m.prefix.length);
  if (m.keys !== 0) n += 1 + sizeOfUint64(m.keys);
  if (m.bytes !== 0) n += 1 + sizeOfUint64(m.bytes);
  if (m.historyBytes !== 0) n += 1 + sizeOfUint64(m.historyBytes);
  return n;
}

export function writePrefixSize(m: PrefixSize, w: WireWriter): void {
  if (m.prefix.length > 0) {
    w.byte(10);
    w.bytes(m.prefix);
  }
  if (m.keys !== 0) {
    w.byte(16);
    w.uint64(m.keys);
  }
  if (m.bytes !== 0) {
    w.byte(24);
    w.uint64(m.bytes);
  }
  if (m.historyBytes !== 0) {
    w.byte(32);
    w.uint64(m.historyBytes);
  }
}

export function readPrefixSize(r: WireReader, end: number): PrefixSize {
  let prefix: Uint8Array = EMPTY_BYTES;
  let keys: number = 0;
  let bytes: number = 0;
  let historyBytes: number = 0;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        prefix = r.bytes(end);
        break;
      case 16:
        keys = r.uint64(end);
        break;
      case 24:
        bytes = r.uint64(end);
        break;
      case 32:
        historyBytes = r.uint64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.PrefixSize', PrefixSize.fields);
    }
  }

  return { prefix, keys, bytes, historyBytes };
}

export const PrefixSize: MessageType<PrefixSize> = {
  typeName: 'understudy.v1.PrefixSize',
  fields: [
    /* @__PURE__ */ describeField(1, 'prefix', 'bytes'),
    /* @__PURE__ */ describeField(2, 'keys', 'uint64'),
    /* @__PURE__ */ describeField(3, 'bytes', 'uint64'),
    /* @__PURE__ */ describeField(4, 'history_bytes', 'uint64'),
  ],
  create(init?: Partial<PrefixSize>): PrefixSize {
    return {
      prefix: init?.prefix ?? EMPTY_BYTES,
      keys: init?.keys ?? 0,
      bytes: init?.bytes ?? 0,
      historyBytes: init?.historyBytes ?? 0,
    };
  },
  sizeOf: sizePrefixSize,
  encode(m: PrefixSize): Uint8Array {
    const w = beginMessage(sizePrefixSize(m));
    writePrefixSize(m, w);
    return w.take();
  },
  write: writePrefixSize,
  encodeInto(m: PrefixSize, w: WireWriter): void {
    w.reserve(sizePrefixSize(m));
    writePrefixSize(m, w);
  },
  decode(bytes: Uint8Array): PrefixSize {
    const r = new WireReader(bytes);
    return readPrefixSize(r, r.end);
  },
};

/** What protects the cluster. The weakest machine counts. */
export interface ClusterSecurity {
  requiresLogin: boolean;
  /** plain, tls, mutual-tls (callers need a certificate) or unknown */
  clients: string;
  /** likewise */
  peers: string;
  /** until the first certificate expires; 0 if one has; absent without certificates */
  expiresInMs?: number | undefined;
  /** absent without backups */
  encryptsBackups?: boolean | undefined;
  /** running machines that have not reported their settings */
  unchecked: number;
  /** machines that admit callers whom a voter refuses */
  exposed: number;
}

export function sizeClusterSecurity(m: ClusterSecurity): number {
  let n = 0;
  if (m.requiresLogin) n += 2;
  if (m.clients !== '') n += 1 + sizeOfString(m.clients);
  if (m.peers !== '') n += 1 + sizeOfString(m.peers);
  if (m.expiresInMs !== undefined) n += 1 + sizeOfInt64(m.expiresInMs);
  if (m.encryptsBackups !== undefined) n += 2;
  if (m.unchecked !== 0) n += 1 + sizeOfUint64(m.unchecked);
  if (m.exposed !== 0) n += 1 + sizeOfUint64(m.exposed);
  return n;
}

export function writeClusterSecurity(m: ClusterSecurity, w: WireWriter): void {
  if (m.requiresLogin) {
    w.byte(8);
    w.bool(m.requiresLogin);
  }
  if (m.clients !== '') {
    w.byte(18);
    w.string(m.clients);
  }
  if (m.peers !== '') {
    w.byte(26);
    w.string(m.peers);
  }
  if (m.expiresInMs !== undefined) {
    w.byte(32);
    w.int64(m.expiresInMs);
  }
  if (m.encryptsBackups !== undefined) {
    w.byte(40);
    w.bool(m.encryptsBackups);
  }
  if (m.unchecked !== 0) {
    w.byte(48);
    w.uint64(m.unchecked);
  }
  if (m.exposed !== 0) {
    w.byte(56);
    w.uint64(m.exposed);
  }
}

export function readClusterSecurity(r: WireReader, end: number): ClusterSecurity {
  let requiresLogin: boolean = false;
  let clients: string = '';
  let peers: string = '';
  let expiresInMs: number | undefined = undefined;
  let encryptsBackups: boolean | undefined = undefined;
  let unchecked: number = 0;
  let exposed: number = 0;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        requiresLogin = r.bool(end);
        break;
      case 18:
        clients = r.string(end);
        break;
      case 26:
        peers = r.string(end);
        break;
      case 32:
        expiresInMs = r.int64(end);
        break;
      case 40:
        encryptsBackups = r.bool(end);
        break;
      case 48:
        unchecked = r.uint64(end);
        break;
      case 56:
        exposed = r.uint64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.ClusterSecurity', ClusterSecurity.fields);
    }
  }

  return { requiresLogin, clients, peers, expiresInMs, encryptsBackups, unchecked, exposed };
}

export const ClusterSecurity: MessageType<ClusterSecurity> = {
  typeName: 'understudy.v1.ClusterSecurity',
  fields: [
    /* @__PURE__ */ describeField(1, 'requires_login', 'bool'),
    /* @__PURE__ */ describeField(2, 'clients', 'string'),
    /* @__PURE__ */ describeField(3, 'peers', 'string'),
    /* @__PURE__ */ describeField(4, 'expires_in_ms', 'int64', { oneof: '_expires_in_ms' }),
    /* @__PURE__ */ describeField(5, 'encrypts_backups', 'bool', { oneof: '_encrypts_backups' }),
    /* @__PURE__ */ describeField(6, 'unchecked', 'uint64'),
    /* @__PURE__ */ describeField(7, 'exposed', 'uint64'),
  ],
  create(init?: Partial<ClusterSecurity>): ClusterSecurity {
    return {
      requiresLogin: init?.requiresLogin ?? false,
      clients: init?.clients ?? '',
      peers: init?.peers ?? '',
      expiresInMs: init?.expiresInMs,
      encryptsBackups: init?.encryptsBackups,
      unchecked: init?.unchecked ?? 0,
      exposed: init?.exposed ?? 0,
    };
  },
  sizeOf: sizeClusterSecurity,
  encode(m: ClusterSecurity): Uint8Array {
    const w = beginMessage(sizeClusterSecurity(m));
    writeClusterSecurity(m, w);
    return w.take();
  },
  write: writeClusterSecurity,
  encodeInto(m: ClusterSecurity, w: WireWriter): void {
    w.reserve(sizeClusterSecurity(m));
    writeClusterSecurity(m, w);
  },
  decode(bytes: Uint8Array): ClusterSecurity {
    const r = new WireReader(bytes);
    return readClusterSecurity(r, r.end);
  },
};

export interface ZoneStatusList {
  /** the zones that have voters */
  items: ZoneStatus[];
}

export function sizeZoneStatusList(m: ZoneStatusList): number {
  let n = 0;
  for (const item of m.items) n += 1 + sizeOfLength(sizeZoneStatus(item));
  return n;
}

export function writeZoneStatusList(m: ZoneStatusList, w: WireWriter): void {
  for (const item of m.items) {
    w.byte(10);
    w.varint32(sizeZoneStatus(item));
    writeZoneStatus(item, w);
  }
}

export function readZoneStatusList(r: WireReader, end: number): ZoneStatusList {
  const items: ZoneStatus[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        items.push(readZoneStatus(r, r.nested(end)));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.ZoneStatusList', ZoneStatusList.fields);
    }
  }

  return { items };
}

export const ZoneStatusList: MessageType<ZoneStatusList> = {
  typeName: 'understudy.v1.ZoneStatusList',
  fields: [/* @__PURE__ */ describeField(1, 'items', 'message', { repeated: true, messageType: () => ZoneStatus })],
  create(init?: Partial<ZoneStatusList>): ZoneStatusList {
    return { items: init?.items ?? [] };
  },
  sizeOf: sizeZoneStatusList,
  encode(m: ZoneStatusList): Uint8Array {
    const w = beginMessage(sizeZoneStatusList(m));
    writeZoneStatusList(m, w);
    return w.take();
  },
  write: writeZoneStatusList,
  encodeInto(m: ZoneStatusList, w: WireWriter): void {
    w.reserve(sizeZoneStatusList(m));
    writeZoneStatusList(m, w);
  },
  decode(bytes: Uint8Array): ZoneStatusList {
    const r = new WireReader(bytes);
    return readZoneStatusList(r, r.end);
  },
};

export interface ZoneStatus {
  zone: string;
  voters: number;
  /** writes go on if the whole zone fails now */
  survivesLoss: boolean;
}

export function sizeZoneStatus(m: ZoneStatus): number {
  let n = 0;
  if (m.zone !== '') n += 1 + sizeOfString(m.zone);
  if (m.voters !== 0) n += 1 + sizeOfUint64(m.voters);
  if (m.survivesLoss) n += 2;
  return n;
}

export function writeZoneStatus(m: ZoneStatus, w: WireWriter): void {
  if (m.zone !== '') {
    w.byte(10);
    w.string(m.zone);
  }
  if (m.voters !== 0) {
    w.byte(16);
    w.uint64(m.voters);
  }
  if (m.survivesLoss) {
    w.byte(24);
    w.bool(m.survivesLoss);
  }
}

export function readZoneStatus(r: WireReader, end: number): ZoneStatus {
  let zone: string = '';
  let voters: number = 0;
  let survivesLoss: boolean = false;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        zone = r.string(end);
        break;
      case 16:
        voters = r.uint64(end);
        break;
      case 24:
        survivesLoss = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.ZoneStatus', ZoneStatus.fields);
    }
  }

  return { zone, voters, survivesLoss };
}

export const ZoneStatus: MessageType<ZoneStatus> = {
  typeName: 'understudy.v1.ZoneStatus',
  fields: [
    /* @__PURE__ */ describeField(1, 'zone', 'string'),
    /* @__PURE__ */ describeField(2, 'voters', 'uint64'),
    /* @__PURE__ */ describeField(3, 'survives_loss', 'bool'),
  ],
  create(init?: Partial<ZoneStatus>): ZoneStatus {
    return { zone: init?.zone ?? '', voters: init?.voters ?? 0, survivesLoss: init?.survivesLoss ?? false };
  },
  sizeOf: sizeZoneStatus,
  encode(m: ZoneStatus): Uint8Array {
    const w = beginMessage(sizeZoneStatus(m));
    writeZoneStatus(m, w);
    return w.take();
  },
  write: writeZoneStatus,
  encodeInto(m: ZoneStatus, w: WireWriter): void {
    w.reserve(sizeZoneStatus(m));
    writeZoneStatus(m, w);
  },
  decode(bytes: Uint8Array): ZoneStatus {
    const r = new WireReader(bytes);
    return readZoneStatus(r, r.end);
  },
};

/** Whether a machine could vote. */
export interface MachineVerdict {
  /** fit, unfit or unverified */
  state: string;
  reasons: VerdictReason[];
  /** absent: it has not been inspected */
  ageMs?: number | undefined;
}

export function sizeMachineVerdict(m: MachineVerdict): number {
  let n = 0;
  if (m.state !== '') n += 1 + sizeOfString(m.state);
  for (const item of m.reasons) n += 1 + sizeOfLength(sizeVerdictReason(item));
  if (m.ageMs !== undefined) n += 1 + sizeOfUint64(m.ageMs);
  return n;
}

export function writeMachineVerdict(m: MachineVerdict, w: WireWriter): void {
  if (m.state !== '') {
    w.byte(10);
    w.string(m.state);
  }
  for (const item of m.reasons) {
    w.byte(18);
    w.varint32(sizeVerdictReason(item));
    writeVerdictReason(item, w);
  }
  if (m.ageMs !== undefined) {
    w.byte(24);
    w.uint64(m.ageMs);
  }
}

export function readMachineVerdict(r: WireReader, end: number): MachineVerdict {
  let state: string = '';
  const reasons: VerdictReason[] = [];
  let ageMs: number | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        state = r.string(end);
        break;
      case 18:
        reasons.push(readVerdictReason(r, r.nested(end)));
        break;
      case 24:
        ageMs = r.uint64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.MachineVerdict', MachineVerdict.fields);
    }
  }

  return { state, reasons, ageMs };
}

export const MachineVerdict: MessageType<MachineVerdict> = {
  typeName: 'understudy.v1.MachineVerdict',
  fields: [
    /* @__PURE__ */ describeField(1, 'state', 'string'),
    /* @__PURE__ */ describeField(2, 'reasons', 'message', { repeated: true, messageType: () => VerdictReason }),
    /* @__PURE__ */ describeField(3, 'age_ms', 'uint64', { oneof: '_age_ms' }),
  ],
  create(init?: Partial<MachineVerdict>): MachineVerdict {
    return { state: init?.state ?? '', reasons: init?.reasons ?? [], ageMs: init?.ageMs };
  },
  sizeOf: sizeMachineVerdict,
  encode(m: MachineVerdict): Uint8Array {
    const w = beginMessage(sizeMachineVerdict(m));
    writeMachineVerdict(m, w);
    return w.take();
  },
  write: writeMachineVerdict,
  encodeInto(m: MachineVerdict, w: WireWriter): void {
    w.reserve(sizeMachineVerdict(m));
    writeMachineVerdict(m, w);
  },
  decode(bytes: Uint8Array): MachineVerdict {
    const r = new WireReader(bytes);
    return readMachineVerdict(r, r.end);
  },
};

export interface VerdictReason {
  code: string;
  /** blocks; limits: only an operator may give it a vote; unknown: not checked */
  effect: string;
  text: string;
  remedy: string;
}

export function sizeVerdictReason(m: VerdictReason): number {
  let n = 0;
  if (m.code !== '') n += 1 + sizeOfString(m.code);
  if (m.effect !== '') n += 1 + sizeOfString(m.effect);
  if (m.text !== '') n += 1 + sizeOfString(m.text);
  if (m.remedy !== '') n += 1 + sizeOfString(m.remedy);
  return n;
}

export function writeVerdictReason(m: VerdictReason, w: WireWriter): void {
  if (m.code !== '') {
    w.byte(10);
    w.string(m.code);
  }
  if (m.effect !== '') {
    w.byte(18);
    w.string(m.effect);
  }
  if (m.text !== '') {
    w.byte(26);
    w.string(m.text);
  }
  if (m.remedy !== '') {
    w.byte(34);
    w.string(m.remedy);
  }
}

export function readVerdictReason(r: WireReader, end: number): VerdictReason {
  let code: string = '';
  let effect: string = '';
  let text: string = '';
  let remedy: string = '';

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        code = r.string(end);
        break;
      case 18:
        effect = r.string(end);
        break;
      case 26:
        text = r.string(end);
        break;
      case 34:
        remedy = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.VerdictReason', VerdictReason.fields);
    }
  }

  return { code, effect, text, remedy };
}

export const VerdictReason: MessageType<VerdictReason> = {
  typeName: 'understudy.v1.VerdictReason',
  fields: [
    /* @__PURE__ */ describeField(1, 'code', 'string'),
    /* @__PURE__ */ describeField(2, 'effect', 'string'),
    /* @__PURE__ */ describeField(3, 'text', 'string'),
    /* @__PURE__ */ describeField(4, 'remedy', 'string'),
  ],
  create(init?: Partial<VerdictReason>): VerdictReason {
    return { code: init?.code ?? '', effect: init?.effect ?? '', text: init?.text ?? '', remedy: init?.remedy ?? '' };
  },
  sizeOf: sizeVerdictReason,
  encode(m: VerdictReason): Uint8Array {
    const w = beginMessage(sizeVerdictReason(m));
    writeVerdictReason(m, w);
    return w.take();
  },
  write: writeVerdictReason,
  encodeInto(m: VerdictReason, w: WireWriter): void {
    w.reserve(sizeVerdictReason(m));
    writeVerdictReason(m, w);
  },
  decode(bytes: Uint8Array): VerdictReason {
    const r = new WireReader(bytes);
    return readVerdictReason(r, r.end);
  },
};

export interface ClusterProblem {
  /** a stable name, such as unreachable or NOSPACE; later releases add more */
  code: string;
  /** critical, warning or info */
  severity: string;
  /** the member that has it; 0: a standby, or the whole cluster */
  memberId: number;
  /** the standby that has it */
  registration: string;
  /** the name of that member or standby */
  machine: string;
  /** for people; the wording may change */
  text: string;
  /** what to do; may be empty */
  remedy: string;
  /** the command of the remedy, if one command ends the problem */
  command?: RemedyCommand | undefined;
}

export function sizeClusterProblem(m: ClusterProblem): number {
  let n = 0;
  if (m.code !== '') n += 1 + sizeOfString(m.code);
  if (m.severity !== '') n += 1 + sizeOfString(m.severity);
  if (m.memberId !== 0) n += 1 + sizeOfUint64(m.memberId);
  if (m.registration !== '') n += 1 + sizeOfString(m.registration);
  if (m.machine !== '') n += 1 + sizeOfString(m.machine);
  if (m.text !== '') n += 1 + sizeOfString(m.text);
  if (m.remedy !== '') n += 1 + sizeOfString(m.remedy);
  if (m.command !== undefined) n += 1 + sizeOfLength(sizeRemedyCommand(m.command));
  return n;
}

export function writeClusterProblem(m: ClusterProblem, w: WireWriter): void {
  if (m.code !== '') {
    w.byte(10);
    w.string(m.code);
  }
  if (m.severity !== '') {
    w.byte(18);
    w.string(m.severity);
  }
  if (m.memberId !== 0) {
    w.byte(24);
    w.uint64(m.memberId);
  }
  if (m.registration !== '') {
    w.byte(34);
    w.string(m.registration);
  }
  if (m.machine !== '') {
    w.byte(42);
    w.string(m.machine);
  }
  if (m.text !== '') {
    w.byte(50);
    w.string(m.text);
  }
  if (m.remedy !== '') {
    w.byte(58);
    w.string(m.remedy);
  }
  if (m.command !== undefined) {
    w.byte(66);
    w.varint32(sizeRemedyCommand(m.command));
    writeRemedyCommand(m.command, w);
  }
}

export function readClusterProblem(r: WireReader, end: number): ClusterProblem {
  let code: string = '';
  let severity: string = '';
  let memberId: number = 0;
  let registration: string = '';
  let machine: string = '';
  let text: string = '';
  let remedy: string = '';
  let command: RemedyCommand | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        code = r.string(end);
        break;
      case 18:
        severity = r.string(end);
        break;
      case 24:
        memberId = r.uint64(end);
        break;
      case 34:
        registration = r.string(end);
        break;
      case 42:
        machine = r.string(end);
        break;
      case 50:
        text = r.string(end);
        break;
      case 58:
        remedy = r.string(end);
        break;
      case 66:
        command = readRemedyCommand(r, r.nested(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.ClusterProblem', ClusterProblem.fields);
    }
  }

  return { code, severity, memberId, registration, machine, text, remedy, command };
}

export const ClusterProblem: MessageType<ClusterProblem> = {
  typeName: 'understudy.v1.ClusterProblem',
  fields: [
    /* @__PURE__ */ describeField(1, 'code', 'string'),
    /* @__PURE__ */ describeField(2, 'severity', 'string'),
    /* @__PURE__ */ describeField(3, 'member_ID', 'uint64', { localName: 'memberId' }),
    /* @__PURE__ */ describeField(4, 'registration', 'string'),
    /* @__PURE__ */ describeField(5, 'machine', 'string'),
    /* @__PURE__ */ describeField(6, 'text', 'string'),
    /* @__PURE__ */ describeField(7, 'remedy', 'string'),
    /* @__PURE__ */ describeField(8, 'command', 'message', { oneof: '_command', messageType: () => RemedyCommand }),
  ],
  create(init?: Partial<ClusterProblem>): ClusterProblem {
    return {
      code: init?.code ?? '',
      severity: init?.severity ?? '',
      memberId: init?.memberId ?? 0,
      registration: init?.registration ?? '',
      machine: init?.machine ?? '',
      text: init?.text ?? '',
      remedy: init?.remedy ?? '',
      command: init?.command,
    };
  },
  sizeOf: sizeClusterProblem,
  encode(m: ClusterProblem): Uint8Array {
    const w = beginMessage(sizeClusterProblem(m));
    writeClusterProblem(m, w);
    return w.take();
  },
  write: writeClusterProblem,
  encodeInto(m: ClusterProblem, w: WireWriter): void {
    w.reserve(sizeClusterProblem(m));
    writeClusterProblem(m, w);
  },
  decode(bytes: Uint8Array): ClusterProblem {
    const r = new WireReader(bytes);
    return readClusterProblem(r, r.end);
  },
};

export interface RemedyCommand {
  /** the arguments of `ctl`, without any quoting */
  args: string[];
}

export function sizeRemedyCommand(m: RemedyCommand): number {
  let n = 0;
  for (const item of m.args) n += 1 + sizeOfString(item);
  return n;
}

export function writeRemedyCommand(m: RemedyCommand, w: WireWriter): void {
  for (const item of m.args) {
    w.byte(10);
    w.string(item);
  }
}

export function readRemedyCommand(r: WireReader, end: number): RemedyCommand {
  const args: string[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        args.push(r.string(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.RemedyCommand', RemedyCommand.fields);
    }
  }

  return { args };
}

export const RemedyCommand: MessageType<RemedyCommand> = {
  typeName: 'understudy.v1.RemedyCommand',
  fields: [/* @__PURE__ */ describeField(1, 'args', 'string', { repeated: true })],
  create(init?: Partial<RemedyCommand>): RemedyCommand {
    return { args: init?.args ?? [] };
  },
  sizeOf: sizeRemedyCommand,
  encode(m: RemedyCommand): Uint8Array {
    const w = beginMessage(sizeRemedyCommand(m));
    writeRemedyCommand(m, w);
    return w.take();
  },
  write: writeRemedyCommand,
  encodeInto(m: RemedyCommand, w: WireWriter): void {
    w.reserve(sizeRemedyCommand(m));
    writeRemedyCommand(m, w);
  },
  decode(bytes: Uint8Array): RemedyCommand {
    const r = new WireReader(bytes);
    return readRemedyCommand(r, r.end);
  },
};

/** An empty list says that there are no problems. An absent list says nothing. */
export interface ProblemList {
  items: ClusterProblem[];
}

export function sizeProblemList(m: ProblemList): number {
  let n = 0;
  for (const item of m.items) n += 1 + sizeOfLength(sizeClusterProblem(item));
  return n;
}

export function writeProblemList(m: ProblemList, w: WireWriter): void {
  for (const item of m.items) {
    w.byte(10);
    w.varint32(sizeClusterProblem(item));
    writeClusterProblem(item, w);
  }
}

export function readProblemList(r: WireReader, end: number): ProblemList {
  const items: ClusterProblem[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        items.push(readClusterProblem(r, r.nested(end)));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.ProblemList', ProblemList.fields);
    }
  }

  return { items };
}

export const ProblemList: MessageType<ProblemList> = {
  typeName: 'understudy.v1.ProblemList',
  fields: [/* @__PURE__ */ describeField(1, 'items', 'message', { repeated: true, messageType: () => ClusterProblem })],
  create(init?: Partial<ProblemList>): ProblemList {
    return { items: init?.items ?? [] };
  },
  sizeOf: sizeProblemList,
  encode(m: ProblemList): Uint8Array {
    const w = beginMessage(sizeProblemList(m));
    writeProblemList(m, w);
    return w.take();
  },
  write: writeProblemList,
  encodeInto(m: ProblemList, w: WireWriter): void {
    w.reserve(sizeProblemList(m));
    writeProblemList(m, w);
  },
  decode(bytes: Uint8Array): ProblemList {
    const r = new WireReader(bytes);
    return readProblemList(r, r.end);
  },
};

export interface PlannedActionList {
  items: PlannedAction[];
}

export function sizePlannedActionList(m: PlannedActionList): number {
  let n = 0;
  for (const item of m.items) n += 1 + sizeOfLength(sizePlannedAction(item));
  return n;
}

export function writePlannedActionList(m: PlannedActionList, w: WireWriter): void {
  for (const item of m.items) {
    w.byte(10);
    w.varint32(sizePlannedAction(item));
    writePlannedAction(item, w);
  }
}

export function readPlannedActionList(r: WireReader, end: number): PlannedActionList {
  const items: PlannedAction[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        items.push(readPlannedAction(r, r.nested(end)));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.PlannedActionList', PlannedActionList.fields);
    }
  }

  return { items };
}

export const PlannedActionList: MessageType<PlannedActionList> = {
  typeName: 'understudy.v1.PlannedActionList',
  fields: [/* @__PURE__ */ describeField(1, 'items', 'message', { repeated: true, messageType: () => PlannedAction })],
  create(init?: Partial<PlannedActionList>): PlannedActionList {
    return { items: init?.items ?? [] };
  },
  sizeOf: sizePlannedActionList,
  encode(m: PlannedActionList): Uint8Array {
    const w = beginMessage(sizePlannedActionList(m));
    writePlannedActionList(m, w);
    return w.take();
  },
  write: writePlannedActionList,
  encodeInto(m: PlannedActionList, w: WireWriter): void {
    w.reserve(sizePlannedActionList(m));
    writePlannedActionList(m, w);
  },
  decode(bytes: Uint8Array): PlannedActionList {
    const r = new WireReader(bytes);
    return readPlannedActionList(r, r.end);
  },
};

export interface LadderMember {
  id: number;
  name: string;
  /** voter, learner or reader */
  role: string;
  peerUrls: string[];
  clientUrls: string[];
  isLeader: boolean;
  started: boolean;
  answers: boolean;
  /** the last index that is durable on the member */
  match: number;
  /** entries behind the leader's last one */
  lag: number;
  /** probe, replicate or snapshot */
  replication: string;
  /** bytes */
  snapshotSent: number;
  /** bytes, as estimated; 0: none is on its way */
  snapshotSize: number;
  /** how long it has been down; 0: it is not */
  silentMs: number;
  /** how long it has been close enough to be promoted */
  closeMs: number;
  /** how long its last catch-up round took; 0: none is finished */
  lastRoundMs: number;
  zone: string;
  /** of a learner: join, manual, auto or failover */
  promotion: string;
  /** operator or automation */
  origin: string;
  draining: boolean;
  /** of the standby that became this member */
  registration: string;
  /** why it is not promoted, in words; empty for voters */
  hold: string;
  /** the member that it replaces; 0: none */
  replaces: number;
  /** it has lost data and refetches it */
  recovering: boolean;
  minProtocol: number;
  maxProtocol: number;
  /** of an auto learner: join, size, failover */
  promotionTriggers: string[];
  /** an operator made it a voter: it is never removed as surplus */
  pinned: boolean;
  /** why it is down although its process answers; empty: it has none */
  fault?: string | undefined;
  /** of the automation, raised for this member; separated by commas */
  alarms?: string | undefined;
  /** absent for readers */
  verdict?: MachineVerdict | undefined;
  /** only in the output of `ctl status`, which takes it from MemberReport */
  performance?: MemberPerformance | undefined;
  /** a voter that is more than an election timeout behind */
  slow?: boolean | undefined;
  /** of a former voter: the member that took its vote, if the leader saw that */
  replacedBy?: number | undefined;
  /** the name of the member whose snapshot must end before this one's begins */
  waitsFor?: string | undefined;
  /** such as 0.2.0; absent before its first start */
  release?: string | undefined;
}

export function sizeLadderMember(m: LadderMember): number {
  let n = 0;
  if (m.id !== 0) n += 1 + sizeOfUint64(m.id);
  if (m.name !== '') n += 1 + sizeOfString(m.name);
  if (m.role !== '') n += 1 + sizeOfString(m.role);
  for (const item of m.peerUrls) n += 1 + sizeOfString(item);
  for (const item of m.clientUrls) n += 1 + sizeOfString(item);
  if (m.isLeader) n += 2;
  if (m.started) n += 2;
  if (m.answers) n += 2;
  if (m.match !== 0) n += 1 + sizeOfUint64(m.match);
  if (m.lag !== 0) n += 1 + sizeOfUint64(m.lag);
  if (m.replication !== '') n += 1 + sizeOfString(m.replication);
  if (m.snapshotSent !== 0) n += 1 + sizeOfUint64(m.snapshotSent);
  if (m.snapshotSize !== 0) n += 1 + sizeOfUint64(m.snapshotSize);
  if (m.silentMs !== 0) n += 1 + sizeOfUint64(m.silentMs);
  if (m.closeMs !== 0) n += 1 + sizeOfUint64(m.closeMs);
  if (m.lastRoundMs !== 0) n += 2 + sizeOfUint64(m.lastRoundMs);
  if (m.zone !== '') n += 2 + sizeOfString(m.zone);
  if (m.promotion !== '') n += 2 + sizeOfString(m.promotion);
  if (m.origin !== '') n += 2 + sizeOfString(m.origin);
  if (m.draining) n += 3;
  if (m.registration !== '') n += 2 + sizeOfString(m.registration);
  if (m.hold !== '') n += 2 + sizeOfString(m.hold);
  if (m.replaces !== 0) n += 2 + sizeOfUint64(m.replaces);
  if (m.recovering) n += 3;
  if (m.minProtocol !== 0) n += 2 + sizeOfUint64(m.minProtocol);
  if (m.maxProtocol !== 0) n += 2 + sizeOfUint64(m.maxProtocol);
  for (const item of m.promotionTriggers) n += 2 + sizeOfString(item);
  if (m.pinned) n += 3;
  if (m.fault !== undefined) n += 2 + sizeOfString(m.fault);
  if (m.alarms !== undefined) n += 2 + sizeOfString(m.alarms);
  if (m.verdict !== undefined) n += 2 + sizeOfLength(sizeMachineVerdict(m.verdict));
  if (m.performance !== undefined) n += 2 + sizeOfLength(sizeMemberPerformance(m.performance));
  if (m.slow !== undefined) n += 3;
  if (m.replacedBy !== undefined) n += 2 + sizeOfUint64(m.replacedBy);
  if (m.waitsFor !== undefined) n += 2 + sizeOfString(m.waitsFor);
  if (m.release !== undefined) n += 2 + sizeOfString(m.release);
  return n;
}

export function writeLadderMember(m: LadderMember, w: WireWriter): void {
  if (m.id !== 0) {
    w.byte(8);
    w.uint64(m.id);
  }
  if (m.name !== '') {
    w.byte(18);
    w.string(m.name);
  }
  if (m.role !== '') {
    w.byte(26);
    w.string(m.role);
  }
  for (const item of m.peerUrls) {
    w.byte(34);
    w.string(item);
  }
  for (const item of m.clientUrls) {
    w.byte(42);
    w.string(item);
  }
  if (m.isLeader) {
    w.byte(48);
    w.bool(m.isLeader);
  }
  if (m.started) {
    w.byte(56);
    w.bool(m.started);
  }
  if (m.answers) {
    w.byte(64);
    w.bool(m.answers);
  }
  if (m.match !== 0) {
    w.byte(72);
    w.uint64(m.match);
  }
  if (m.lag !== 0) {
    w.byte(80);
    w.uint64(m.lag);
  }
  if (m.replication !== '') {
    w.byte(90);
    w.string(m.replication);
  }
  if (m.snapshotSent !== 0) {
    w.byte(96);
    w.uint64(m.snapshotSent);
  }
  if (m.snapshotSize !== 0) {
    w.byte(104);
    w.uint64(m.snapshotSize);
  }
  if (m.silentMs !== 0) {
    w.byte(112);
    w.uint64(m.silentMs);
  }
  if (m.closeMs !== 0) {
    w.byte(120);
    w.uint64(m.closeMs);
  }
  if (m.lastRoundMs !== 0) {
    w.varint32(128);
    w.uint64(m.lastRoundMs);
  }
  if (m.zone !== '') {
    w.varint32(138);
    w.string(m.zone);
  }
  if (m.promotion !== '') {
    w.varint32(146);
    w.string(m.promotion);
  }
  if (m.origin !== '') {
    w.varint32(154);
    w.string(m.origin);
  }
  if (m.draining) {
    w.varint32(160);
    w.bool(m.draining);
  }
  if (m.registration !== '') {
    w.varint32(170);
    w.string(m.registration);
  }
  if (m.hold !== '') {
    w.varint32(178);
    w.string(m.hold);
  }
  if (m.replaces !== 0) {
    w.varint32(184);
    w.uint64(m.replaces);
  }
  if (m.recovering) {
    w.varint32(192);
    w.bool(m.recovering);
  }
  if (m.minProtocol !== 0) {
    w.varint32(200);
    w.uint64(m.minProtocol);
  }
  if (m.maxProtocol !== 0) {
    w.varint32(208);
    w.uint64(m.maxProtocol);
  }
  for (const item of m.promotionTriggers) {
    w.varint32(218);
    w.string(item);
  }
  if (m.pinned) {
    w.varint32(224);
    w.bool(m.pinned);
  }
  if (m.fault !== undefined) {
    w.varint32(234);
    w.string(m.fault);
  }
  if (m.alarms !== undefined) {
    w.varint32(242);
    w.string(m.alarms);
  }
  if (m.verdict !== undefined) {
    w.varint32(282);
    w.varint32(sizeMachineVerdict(m.verdict));
    writeMachineVerdict(m.verdict, w);
  }
  if (m.performance !== undefined) {
    w.varint32(322);
    w.varint32(sizeMemberPerformance(m.performance));
    writeMemberPerformance(m.performance, w);
  }
  if (m.slow !== undefined) {
    w.varint32(328);
    w.bool(m.slow);
  }
  if (m.replacedBy !== undefined) {
    w.varint32(336);
    w.uint64(m.replacedBy);
  }
  if (m.waitsFor !== undefined) {
    w.varint32(346);
    w.string(m.waitsFor);
  }
  if (m.release !== undefined) {
    w.varint32(354);
    w.string(m.release);
  }
}

export function readLadderMember(r: WireReader, end: number): LadderMember {
  let id: number = 0;
  let name: string = '';
  let role: string = '';
  const peerUrls: string[] = [];
  const clientUrls: string[] = [];
  let isLeader: boolean = false;
  let started: boolean = false;
  let answers: boolean = false;
  let match: number = 0;
  let lag: number = 0;
  let replication: string = '';
  let snapshotSent: number = 0;
  let snapshotSize: number = 0;
  let silentMs: number = 0;
  let closeMs: number = 0;
  let lastRoundMs: number = 0;
  let zone: string = '';
  let promotion: string = '';
  let origin: string = '';
  let draining: boolean = false;
  let registration: string = '';
  let hold: string = '';
  let replaces: number = 0;
  let recovering: boolean = false;
  let minProtocol: number = 0;
  let maxProtocol: number = 0;
  const promotionTriggers: string[] = [];
  let pinned: boolean = false;
  let fault: string | undefined = undefined;
  let alarms: string | undefined = undefined;
  let verdict: MachineVerdict | undefined = undefined;
  let performance: MemberPerformance | undefined = undefined;
  let slow: boolean | undefined = undefined;
  let replacedBy: number | undefined = undefined;
  let waitsFor: string | undefined = undefined;
  let release: string | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        id = r.uint64(end);
        break;
      case 18:
        name = r.string(end);
        break;
      case 26:
        role = r.string(end);
        break;
      case 34:
        peerUrls.push(r.string(end));
        break;
      case 42:
        clientUrls.push(r.string(end));
        break;
      case 48:
        isLeader = r.bool(end);
        break;
      case 56:
        started = r.bool(end);
        break;
      case 64:
        answers = r.bool(end);
        break;
      case 72:
        match = r.uint64(end);
        break;
      case 80:
        lag = r.uint64(end);
        break;
      case 90:
        replication = r.string(end);
        break;
      case 96:
        snapshotSent = r.uint64(end);
        break;
      case 104:
        snapshotSize = r.uint64(end);
        break;
      case 112:
        silentMs = r.uint64(end);
        break;
      case 120:
        closeMs = r.uint64(end);
        break;
      case 128:
        lastRoundMs = r.uint64(end);
        break;
      case 138:
        zone = r.string(end);
        break;
      case 146:
        promotion = r.string(end);
        break;
      case 154:
        origin = r.string(end);
        break;
      case 160:
        draining = r.bool(end);
        break;
      case 170:
        registration = r.string(end);
        break;
      case 178:
        hold = r.string(end);
        break;
      case 184:
        replaces = r.uint64(end);
        break;
      case 192:
        recovering = r.bool(end);
        break;
      case 200:
        minProtocol = r.uint64(end);
        break;
      case 208:
        maxProtocol = r.uint64(end);
        break;
      case 218:
        promotionTriggers.push(r.string(end));
        break;
      case 224:
        pinned = r.bool(end);
        break;
      case 234:
        fault = r.string(end);
        break;
      case 242:
        alarms = r.string(end);
        break;
      case 282:
        verdict = readMachineVerdict(r, r.nested(end));
        break;
      case 322:
        performance = readMemberPerformance(r, r.nested(end));
        break;
      case 328:
        slow = r.bool(end);
        break;
      case 336:
        replacedBy = r.uint64(end);
        break;
      case 346:
        waitsFor = r.string(end);
        break;
      case 354:
        release = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.LadderMember', LadderMember.fields);
    }
  }

  return {
    id,
    name,
    role,
    peerUrls,
    clientUrls,
    isLeader,
    started,
    answers,
    match,
    lag,
    replication,
    snapshotSent,
    snapshotSize,
    silentMs,
    closeMs,
    lastRoundMs,
    zone,
    promotion,
    origin,
    draining,
    registration,
    hold,
    replaces,
    recovering,
    minProtocol,
    maxProtocol,
    promotionTriggers,
    pinned,
    fault,
    alarms,
    verdict,
    performance,
    slow,
    replacedBy,
    waitsFor,
    release,
  };
}

export const LadderMember: MessageType<LadderMember> = {
  typeName: 'understudy.v1.LadderMember',
  fields: [
    /* @__PURE__ */ describeField(1, 'ID', 'uint64', { localName: 'id' }),
    /* @__PURE__ */ describeField(2, 'name', 'string'),
    /* @__PURE__ */ describeField(3, 'role', 'string'),
    /* @__PURE__ */ describeField(4, 'peerURLs', 'string', { localName: 'peerUrls', repeated: true }),
    /* @__PURE__ */ describeField(5, 'clientURLs', 'string', { localName: 'clientUrls', repeated: true }),
    /* @__PURE__ */ describeField(6, 'is_leader', 'bool'),
    /* @__PURE__ */ describeField(7, 'started', 'bool'),
    /* @__PURE__ */ describeField(8, 'answers', 'bool'),
    /* @__PURE__ */ describeField(9, 'match', 'uint64'),
    /* @__PURE__ */ describeField(10, 'lag', 'uint64'),
    /* @__PURE__ */ describeField(11, 'replication', 'string'),
    /* @__PURE__ */ describeField(12, 'snapshot_sent', 'uint64'),
    /* @__PURE__ */ describeField(13, 'snapshot_size', 'uint64'),
    /* @__PURE__ */ describeField(14, 'silent_ms', 'uint64'),
    /* @__PURE__ */ describeField(15, 'close_ms', 'uint64'),
    /* @__PURE__ */ describeField(16, 'last_round_ms', 'uint64'),
    /* @__PURE__ */ describeField(17, 'zone', 'string'),
    /* @__PURE__ */ describeField(18, 'promotion', 'string'),
    /* @__PURE__ */ describeField(19, 'origin', 'string'),
    /* @__PURE__ */ describeField(20, 'draining', 'bool'),
    /* @__PURE__ */ describeField(21, 'registration', 'string'),
    /* @__PURE__ */ describeField(22, 'hold', 'string'),
    /* @__PURE__ */ describeField(23, 'replaces', 'uint64'),
    /* @__PURE__ */ describeField(24, 'recovering', 'bool'),
    /* @__PURE__ */ describeField(25, 'min_protocol', 'uint64'),
    /* @__PURE__ */ describeField(26, 'max_protocol', 'uint64'),
    /* @__PURE__ */ describeField(27, 'promotion_triggers', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(28, 'pinned', 'bool'),
    /* @__PURE__ */ describeField(29, 'fault', 'string', { oneof: '_fault' }),
    /* @__PURE__ */ describeField(30, 'alarms', 'string', { oneof: '_alarms' }),
    /* @__PURE__ */ describeField(35, 'verdict', 'message', { oneof: '_verdict', messageType: () => MachineVerdict }),
    /* @__PURE__ */ describeField(40, 'performance', 'message', {
      oneof: '_performance',
      messageType: () => MemberPerformance,
    }),
    /* @__PURE__ */ describeField(41, 'slow', 'bool', { oneof: '_slow' }),
    /* @__PURE__ */ describeField(42, 'replaced_by', 'uint64', { oneof: '_replaced_by' }),
    /* @__PURE__ */ describeField(43, 'waits_for', 'string', { oneof: '_waits_for' }),
    /* @__PURE__ */ describeField(44, 'release', 'string', { oneof: '_release' }),
  ],
  create(init?: Partial<LadderMember>): LadderMember {
    return {
      id: init?.id ?? 0,
      name: init?.name ?? '',
      role: init?.role ?? '',
      peerUrls: init?.peerUrls ?? [],
      clientUrls: init?.clientUrls ?? [],
      isLeader: init?.isLeader ?? false,
      started: init?.started ?? false,
      answers: init?.answers ?? false,
      match: init?.match ?? 0,
      lag: init?.lag ?? 0,
      replication: init?.replication ?? '',
      snapshotSent: init?.snapshotSent ?? 0,
      snapshotSize: init?.snapshotSize ?? 0,
      silentMs: init?.silentMs ?? 0,
      closeMs: init?.closeMs ?? 0,
      lastRoundMs: init?.lastRoundMs ?? 0,
      zone: init?.zone ?? '',
      promotion: init?.promotion ?? '',
      origin: init?.origin ?? '',
      draining: init?.draining ?? false,
      registration: init?.registration ?? '',
      hold: init?.hold ?? '',
      replaces: init?.replaces ?? 0,
      recovering: init?.recovering ?? false,
      minProtocol: init?.minProtocol ?? 0,
      maxProtocol: init?.maxProtocol ?? 0,
      promotionTriggers: init?.promotionTriggers ?? [],
      pinned: init?.pinned ?? false,
      fault: init?.fault,
      alarms: init?.alarms,
      verdict: init?.verdict,
      performance: init?.performance,
      slow: init?.slow,
      replacedBy: init?.replacedBy,
      waitsFor: init?.waitsFor,
      release: init?.release,
    };
  },
  sizeOf: sizeLadderMember,
  encode(m: LadderMember): Uint8Array {
    const w = beginMessage(sizeLadderMember(m));
    writeLadderMember(m, w);
    return w.take();
  },
  write: writeLadderMember,
  encodeInto(m: LadderMember, w: WireWriter): void {
    w.reserve(sizeLadderMember(m));
    writeLadderMember(m, w);
  },
  decode(bytes: Uint8Array): LadderMember {
    const r = new WireReader(bytes);
    return readLadderMember(r, r.end);
  },
};

/** What a member has measured in the last five to ten seconds. A time is at least 1, or 0 if it is unknown. */
export interface MemberPerformance {
  /** the longest sync of its log, a running one included */
  syncUs: number;
  /** of the last ping: to the leader, or from the leader to the nearest quorum */
  roundTripUs: number;
  /** the longest delay of its event loop */
  loopLagUs: number;
  /** with authentication enabled, only for the role root */
  clients?: ClientLoadList | undefined;
}

export function sizeMemberPerformance(m: MemberPerformance): number {
  let n = 0;
  if (m.syncUs !== 0) n += 1 + sizeOfUint64(m.syncUs);
  if (m.roundTripUs !== 0) n += 1 + sizeOfUint64(m.roundTripUs);
  if (m.loopLagUs !== 0) n += 1 + sizeOfUint64(m.loopLagUs);
  if (m.clients !== undefined) n += 1 + sizeOfLength(sizeClientLoadList(m.clients));
  return n;
}

export function writeMemberPerformance(m: MemberPerformance, w: WireWriter): void {
  if (m.syncUs !== 0) {
    w.byte(8);
    w.uint64(m.syncUs);
  }
  if (m.roundTripUs !== 0) {
    w.byte(16);
    w.uint64(m.roundTripUs);
  }
  if (m.loopLagUs !== 0) {
    w.byte(24);
    w.uint64(m.loopLagUs);
  }
  if (m.clients !== undefined) {
    w.byte(34);
    w.varint32(sizeClientLoadList(m.clients));
    writeClientLoadList(m.clients, w);
  }
}

export function readMemberPerformance(r: WireReader, end: number): MemberPerformance {
  let syncUs: number = 0;
  let roundTripUs: number = 0;
  let loopLagUs: number = 0;
  let clients: ClientLoadList | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        syncUs = r.uint64(end);
        break;
      case 16:
        roundTripUs = r.uint64(end);
        break;
      case 24:
        loopLagUs = r.uint64(end);
        break;
      case 34:
        clients = readClientLoadList(r, r.nested(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.MemberPerformance', MemberPerformance.fields);
    }
  }

  return { syncUs, roundTripUs, loopLagUs, clients };
}

export const MemberPerformance: MessageType<MemberPerformance> = {
  typeName: 'understudy.v1.MemberPerformance',
  fields: [
    /* @__PURE__ */ describeField(1, 'sync_us', 'uint64'),
    /* @__PURE__ */ describeField(2, 'round_trip_us', 'uint64'),
    /* @__PURE__ */ describeField(3, 'loop_lag_us', 'uint64'),
    /* @__PURE__ */ describeField(4, 'clients', 'message', { oneof: '_clients', messageType: () => ClientLoadList }),
  ],
  create(init?: Partial<MemberPerformance>): MemberPerformance {
    return {
      syncUs: init?.syncUs ?? 0,
      roundTripUs: init?.roundTripUs ?? 0,
      loopLagUs: init?.loopLagUs ?? 0,
      clients: init?.clients,
    };
  },
  sizeOf: sizeMemberPerformance,
  encode(m: MemberPerformance): Uint8Array {
    const w = beginMessage(sizeMemberPerformance(m));
    writeMemberPerformance(m, w);
    return w.take();
  },
  write: writeMemberPerformance,
  encodeInto(m: MemberPerformance, w: WireWriter): void {
    w.reserve(sizeMemberPerformance(m));
    writeMemberPerformance(m, w);
  },
  decode(bytes: Uint8Array): MemberPerformance {
    const r = new WireReader(bytes);
    return readMemberPerformance(r, r.end);
  },
};

export interface ClientLoadList {
  /** the few with the highest busy_us, in that order */
  items: ClientLoad[];
}

export function sizeClientLoadList(m: ClientLoadList): number {
  let n = 0;
  for (const item of m.items) n += 1 + sizeOfLength(sizeClientLoad(item));
  return n;
}

export function writeClientLoadList(m: ClientLoadList, w: WireWriter): void {
  for (const item of m.items) {
    w.byte(10);
    w.varint32(sizeClientLoad(item));
    writeClientLoad(item, w);
  }
}

export function readClientLoadList(r: WireReader, end: number): ClientLoadList {
  const items: ClientLoad[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        items.push(readClientLoad(r, r.nested(end)));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.ClientLoadList', ClientLoadList.fields);
    }
  }

  return { items };
}

export const ClientLoadList: MessageType<ClientLoadList> = {
  typeName: 'understudy.v1.ClientLoadList',
  fields: [/* @__PURE__ */ describeField(1, 'items', 'message', { repeated: true, messageType: () => ClientLoad })],
  create(init?: Partial<ClientLoadList>): ClientLoadList {
    return { items: init?.items ?? [] };
  },
  sizeOf: sizeClientLoadList,
  encode(m: ClientLoadList): Uint8Array {
    const w = beginMessage(sizeClientLoadList(m));
    writeClientLoadList(m, w);
    return w.take();
  },
  write: writeClientLoadList,
  encodeInto(m: ClientLoadList, w: WireWriter): void {
    w.reserve(sizeClientLoadList(m));
    writeClientLoadList(m, w);
  },
  decode(bytes: Uint8Array): ClientLoadList {
    const r = new WireReader(bytes);
    return readClientLoadList(r, r.end);
  },
};

/** The calls that have ended on one connection, without watches, lease renewals and calls that wait by design. */
export interface ClientLoad {
  /** with its port */
  address: string;
  /** of its latest authenticated call */
  user: string;
  /** the time that the sums cover */
  spanMs: number;
  calls: number;
  /** of requests and answers */
  bytes: number;
  /** the sum of the calls' durations, and of those of running lists */
  busyUs: number;
}

export function sizeClientLoad(m: ClientLoad): number {
  let n = 0;
  if (m.address !== '') n += 1 + sizeOfString(m.address);
  if (m.user !== '') n += 1 + sizeOfString(m.user);
  if (m.spanMs !== 0) n += 1 + sizeOfUint64(m.spanMs);
  if (m.calls !== 0) n += 1 + sizeOfUint64(m.calls);
  if (m.bytes !== 0) n += 1 + sizeOfUint64(m.bytes);
  if (m.busyUs !== 0) n += 1 + sizeOfUint64(m.busyUs);
  return n;
}

export function writeClientLoad(m: ClientLoad, w: WireWriter): void {
  if (m.address !== '') {
    w.byte(10);
    w.string(m.address);
  }
  if (m.user !== '') {
    w.byte(18);
    w.string(m.user);
  }
  if (m.spanMs !== 0) {
    w.byte(24);
    w.uint64(m.spanMs);
  }
  if (m.calls !== 0) {
    w.byte(32);
    w.uint64(m.calls);
  }
  if (m.bytes !== 0) {
    w.byte(40);
    w.uint64(m.bytes);
  }
  if (m.busyUs !== 0) {
    w.byte(48);
    w.uint64(m.busyUs);
  }
}

export function readClientLoad(r: WireReader, end: number): ClientLoad {
  let address: string = '';
  let user: string = '';
  let spanMs: number = 0;
  let calls: number = 0;
  let bytes: number = 0;
  let busyUs: number = 0;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        address = r.string(end);
        break;
      case 18:
        user = r.string(end);
        break;
      case 24:
        spanMs = r.uint64(end);
        break;
      case 32:
        calls = r.uint64(end);
        break;
      case 40:
        bytes = r.uint64(end);
        break;
      case 48:
        busyUs = r.uint64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.ClientLoad', ClientLoad.fields);
    }
  }

  return { address, user, spanMs, calls, bytes, busyUs };
}

export const ClientLoad: MessageType<ClientLoad> = {
  typeName: 'understudy.v1.ClientLoad',
  fields: [
    /* @__PURE__ */ describeField(1, 'address', 'string'),
    /* @__PURE__ */ describeField(2, 'user', 'string'),
    /* @__PURE__ */ describeField(3, 'span_ms', 'uint64'),
    /* @__PURE__ */ describeField(4, 'calls', 'uint64'),
    /* @__PURE__ */ describeField(5, 'bytes', 'uint64'),
    /* @__PURE__ */ describeField(6, 'busy_us', 'uint64'),
  ],
  create(init?: Partial<ClientLoad>): ClientLoad {
    return {
      address: init?.address ?? '',
      user: init?.user ?? '',
      spanMs: init?.spanMs ?? 0,
      calls: init?.calls ?? 0,
      bytes: init?.bytes ?? 0,
      busyUs: init?.busyUs ?? 0,
    };
  },
  sizeOf: sizeClientLoad,
  encode(m: ClientLoad): Uint8Array {
    const w = beginMessage(sizeClientLoad(m));
    writeClientLoad(m, w);
    return w.take();
  },
  write: writeClientLoad,
  encodeInto(m: ClientLoad, w: WireWriter): void {
    w.reserve(sizeClientLoad(m));
    writeClientLoad(m, w);
  },
  decode(bytes: Uint8Array): ClientLoad {
    const r = new WireReader(bytes);
    return readClientLoad(r, r.end);
  },
};

export type MemberViewRequest = Record<never, never>;

export function sizeMemberViewRequest(_m: MemberViewRequest): number {
  return 0;
}

export function writeMemberViewRequest(_m: MemberViewRequest, _w: WireWriter): void {}

export function readMemberViewRequest(r: WireReader, end: number): MemberViewRequest {
  while (r.pos < end) {
    const tag = r.tag(end);
    r.unexpected(tag, end, 'understudy.v1.MemberViewRequest', MemberViewRequest.fields);
  }

  return {};
}

export const MemberViewRequest: MessageType<MemberViewRequest> = {
  typeName: 'understudy.v1.MemberViewRequest',
  fields: [],
  create(): MemberViewRequest {
    return {};
  },
  sizeOf: sizeMemberViewRequest,
  encode(m: MemberViewRequest): Uint8Array {
    const w = beginMessage(sizeMemberViewRequest(m));
    writeMemberViewRequest(m, w);
    return w.take();
  },
  write: writeMemberViewRequest,
  encodeInto(m: MemberViewRequest, w: WireWriter): void {
    w.reserve(sizeMemberViewRequest(m));
    writeMemberViewRequest(m, w);
  },
  decode(bytes: Uint8Array): MemberViewRequest {
    const r = new WireReader(bytes);
    return readMemberViewRequest(r, r.end);
  },
};

export interface MemberViewResponse {
  header: ResponseHeader | undefined;
  /** 0: this member knows none */
  leader: number;
  /** of its own log */
  lastIndex: number;
  appliedIndex: number;
  /** with ID, name, role and clientURLs only */
  members: LadderMember[];
  /** why it cannot reach other members, in words; for users only */
  faults: string[];
  /** absent: unknown */
  logEnd?: LogEnd | undefined;
  /** those that this member sees itself; empty except for users */
  problems?: ProblemList | undefined;
}

export function sizeMemberViewResponse(m: MemberViewResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  if (m.leader !== 0) n += 1 + sizeOfUint64(m.leader);
  if (m.lastIndex !== 0) n += 1 + sizeOfUint64(m.lastIndex);
  if (m.appliedIndex !== 0) n += 1 + sizeOfUint64(m.appliedIndex);
  for (const item of m.members) n += 1 + sizeOfLength(sizeLadderMember(item));
  for (const item of m.faults) n += 1 + sizeOfString(item);
  if (m.logEnd !== undefined) n += 1 + sizeOfLength(sizeLogEnd(m.logEnd));
  if (m.problems !== undefined) n += 1 + sizeOfLength(sizeProblemList(m.problems));
  return n;
}

export function writeMemberViewResponse(m: MemberViewResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  if (m.leader !== 0) {
    w.byte(16);
    w.uint64(m.leader);
  }
  if (m.lastIndex !== 0) {
    w.byte(24);
    w.uint64(m.lastIndex);
  }
  if (m.appliedIndex !== 0) {
    w.byte(32);
    w.uint64(m.appliedIndex);
  }
  for (const item of m.members) {
    w.byte(42);
    w.varint32(sizeLadderMember(item));
    writeLadderMember(item, w);
  }
  for (const item of m.faults) {
    w.byte(50);
    w.string(item);
  }
  if (m.logEnd !== undefined) {
    w.byte(58);
    w.varint32(sizeLogEnd(m.logEnd));
    writeLogEnd(m.logEnd, w);
  }
  if (m.problems !== undefined) {
    w.byte(66);
    w.varint32(sizeProblemList(m.problems));
    writeProblemList(m.problems, w);
  }
}

export function readMemberViewResponse(r: WireReader, end: number): MemberViewResponse {
  let header: ResponseHeader | undefined = undefined;
  let leader: number = 0;
  let lastIndex: number = 0;
  let appliedIndex: number = 0;
  const members: LadderMember[] = [];
  const faults: string[] = [];
  let logEnd: LogEnd | undefined = undefined;
  let problems: ProblemList | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 16:
        leader = r.uint64(end);
        break;
      case 24:
        lastIndex = r.uint64(end);
        break;
      case 32:
        appliedIndex = r.uint64(end);
        break;
      case 42:
        members.push(readLadderMember(r, r.nested(end)));
        break;
      case 50:
        faults.push(r.string(end));
        break;
      case 58:
        logEnd = readLogEnd(r, r.nested(end));
        break;
      case 66:
        problems = readProblemList(r, r.nested(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.MemberViewResponse', MemberViewResponse.fields);
    }
  }

  return { header, leader, lastIndex, appliedIndex, members, faults, logEnd, problems };
}

export const MemberViewResponse: MessageType<MemberViewResponse> = {
  typeName: 'understudy.v1.MemberViewResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'leader', 'uint64'),
    /* @__PURE__ */ describeField(3, 'last_index', 'uint64'),
    /* @__PURE__ */ describeField(4, 'applied_index', 'uint64'),
    /* @__PURE__ */ describeField(5, 'members', 'message', { repeated: true, messageType: () => LadderMember }),
    /* @__PURE__ */ describeField(6, 'faults', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(7, 'log_end', 'message', { oneof: '_log_end', messageType: () => LogEnd }),
    /* @__PURE__ */ describeField(8, 'problems', 'message', { oneof: '_problems', messageType: () => ProblemList }),
  ],
  create(init?: Partial<MemberViewResponse>): MemberViewResponse {
    return {
      header: init?.header,
      leader: init?.leader ?? 0,
      lastIndex: init?.lastIndex ?? 0,
      appliedIndex: init?.appliedIndex ?? 0,
      members: init?.members ?? [],
      faults: init?.faults ?? [],
      logEnd: init?.logEnd,
      problems: init?.problems,
    };
  },
  sizeOf: sizeMemberViewResponse,
  encode(m: MemberViewResponse): Uint8Array {
    const w = beginMessage(sizeMemberViewResponse(m));
    writeMemberViewResponse(m, w);
    return w.take();
  },
  write: writeMemberViewResponse,
  encodeInto(m: MemberViewResponse, w: WireWriter): void {
    w.reserve(sizeMemberViewResponse(m));
    writeMemberViewResponse(m, w);
  },
  decode(bytes: Uint8Array): MemberViewResponse {
    const r = new WireReader(bytes);
    return readMemberViewResponse(r, r.end);
  },
};

/** The last entry that a member has, in its log or already in its state. Logs are ranked by term, then by index. */
export interface LogEnd {
  /** the term of that entry, not the member's current term */
  term: number;
  index: number;
  /** the member has no usable state, and waits for a snapshot */
  stateLost: boolean;
}

export function sizeLogEnd(m: LogEnd): number {
  let n = 0;
  if (m.term !== 0) n += 1 + sizeOfUint64(m.term);
  if (m.index !== 0) n += 1 + sizeOfUint64(m.index);
  if (m.stateLost) n += 2;
  return n;
}

export function writeLogEnd(m: LogEnd, w: WireWriter): void {
  if (m.term !== 0) {
    w.byte(8);
    w.uint64(m.term);
  }
  if (m.index !== 0) {
    w.byte(16);
    w.uint64(m.index);
  }
  if (m.stateLost) {
    w.byte(24);
    w.bool(m.stateLost);
  }
}

export function readLogEnd(r: WireReader, end: number): LogEnd {
  let term: number = 0;
  let index: number = 0;
  let stateLost: boolean = false;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        term = r.uint64(end);
        break;
      case 16:
        index = r.uint64(end);
        break;
      case 24:
        stateLost = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.LogEnd', LogEnd.fields);
    }
  }

  return { term, index, stateLost };
}

export const LogEnd: MessageType<LogEnd> = {
  typeName: 'understudy.v1.LogEnd',
  fields: [
    /* @__PURE__ */ describeField(1, 'term', 'uint64'),
    /* @__PURE__ */ describeField(2, 'index', 'uint64'),
    /* @__PURE__ */ describeField(3, 'state_lost', 'bool'),
  ],
  create(init?: Partial<LogEnd>): LogEnd {
    return { term: init?.term ?? 0, index: init?.index ?? 0, stateLost: init?.stateLost ?? false };
  },
  sizeOf: sizeLogEnd,
  encode(m: LogEnd): Uint8Array {
    const w = beginMessage(sizeLogEnd(m));
    writeLogEnd(m, w);
    return w.take();
  },
  write: writeLogEnd,
  encodeInto(m: LogEnd, w: WireWriter): void {
    w.reserve(sizeLogEnd(m));
    writeLogEnd(m, w);
  },
  decode(bytes: Uint8Array): LogEnd {
    const r = new WireReader(bytes);
    return readLogEnd(r, r.end);
  },
};

export interface MemberRef {
  id: number;
  name: string;
}

export function sizeMemberRef(m: MemberRef): number {
  let n = 0;
  if (m.id !== 0) n += 1 + sizeOfUint64(m.id);
  if (m.name !== '') n += 1 + sizeOfString(m.name);
  return n;
}

export function writeMemberRef(m: MemberRef, w: WireWriter): void {
  if (m.id !== 0) {
    w.byte(8);
    w.uint64(m.id);
  }
  if (m.name !== '') {
    w.byte(18);
    w.string(m.name);
  }
}

export function readMemberRef(r: WireReader, end: number): MemberRef {
  let id: number = 0;
  let name: string = '';

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        id = r.uint64(end);
        break;
      case 18:
        name = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.MemberRef', MemberRef.fields);
    }
  }

  return { id, name };
}

export const MemberRef: MessageType<MemberRef> = {
  typeName: 'understudy.v1.MemberRef',
  fields: [
    /* @__PURE__ */ describeField(1, 'ID', 'uint64', { localName: 'id' }),
    /* @__PURE__ */ describeField(2, 'name', 'string'),
  ],
  create(init?: Partial<MemberRef>): MemberRef {
    return { id: init?.id ?? 0, name: init?.name ?? '' };
  },
  sizeOf: sizeMemberRef,
  encode(m: MemberRef): Uint8Array {
    const w = beginMessage(sizeMemberRef(m));
    writeMemberRef(m, w);
    return w.take();
  },
  write: writeMemberRef,
  encodeInto(m: MemberRef, w: WireWriter): void {
    w.reserve(sizeMemberRef(m));
    writeMemberRef(m, w);
  },
  decode(bytes: Uint8Array): MemberRef {
    const r = new WireReader(bytes);
    return readMemberRef(r, r.end);
  },
};

export interface PlannedAction {
  type: string;
  text: string;
  members: MemberRef[];
  /** of the standby that the action concerns */
  registration: string;
}

export function sizePlannedAction(m: PlannedAction): number {
  let n = 0;
  if (m.type !== '') n += 1 + sizeOfString(m.type);
  if (m.text !== '') n += 1 + sizeOfString(m.text);
  for (const item of m.members) n += 1 + sizeOfLength(sizeMemberRef(item));
  if (m.registration !== '') n += 1 + sizeOfString(m.registration);
  return n;
}

export function writePlannedAction(m: PlannedAction, w: WireWriter): void {
  if (m.type !== '') {
    w.byte(10);
    w.string(m.type);
  }
  if (m.text !== '') {
    w.byte(18);
    w.string(m.text);
  }
  for (const item of m.members) {
    w.byte(26);
    w.varint32(sizeMemberRef(item));
    writeMemberRef(item, w);
  }
  if (m.registration !== '') {
    w.byte(34);
    w.string(m.registration);
  }
}

export function readPlannedAction(r: WireReader, end: number): PlannedAction {
  let type: string = '';
  let text: string = '';
  const members: MemberRef[] = [];
  let registration: string = '';

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        type = r.string(end);
        break;
      case 18:
        text = r.string(end);
        break;
      case 26:
        members.push(readMemberRef(r, r.nested(end)));
        break;
      case 34:
        registration = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.PlannedAction', PlannedAction.fields);
    }
  }

  return { type, text, members, registration };
}

export const PlannedAction: MessageType<PlannedAction> = {
  typeName: 'understudy.v1.PlannedAction',
  fields: [
    /* @__PURE__ */ describeField(1, 'type', 'string'),
    /* @__PURE__ */ describeField(2, 'text', 'string'),
    /* @__PURE__ */ describeField(3, 'members', 'message', { repeated: true, messageType: () => MemberRef }),
    /* @__PURE__ */ describeField(4, 'registration', 'string'),
  ],
  create(init?: Partial<PlannedAction>): PlannedAction {
    return {
      type: init?.type ?? '',
      text: init?.text ?? '',
      members: init?.members ?? [],
      registration: init?.registration ?? '',
    };
  },
  sizeOf: sizePlannedAction,
  encode(m: PlannedAction): Uint8Array {
    const w = beginMessage(sizePlannedAction(m));
    writePlannedAction(m, w);
    return w.take();
  },
  write: writePlannedAction,
  encodeInto(m: PlannedAction, w: WireWriter): void {
    w.reserve(sizePlannedAction(m));
    writePlannedAction(m, w);
  },
  decode(bytes: Uint8Array): PlannedAction {
    const r = new WireReader(bytes);
    return readPlannedAction(r, r.end);
  },
};

export interface PlanHold {
  /** 0: everything is held */
  memberId: number;
  reason: string;
  text: string;
  /** after this time it may end by itself; 0: only an event ends it */
  waitMs: number;
  /** of the standby that is held */
  registration: string;
}

export function sizePlanHold(m: PlanHold): number {
  let n = 0;
  if (m.memberId !== 0) n += 1 + sizeOfUint64(m.memberId);
  if (m.reason !== '') n += 1 + sizeOfString(m.reason);
  if (m.text !== '') n += 1 + sizeOfString(m.text);
  if (m.waitMs !== 0) n += 1 + sizeOfUint64(m.waitMs);
  if (m.registration !== '') n += 1 + sizeOfString(m.registration);
  return n;
}

export function writePlanHold(m: PlanHold, w: WireWriter): void {
  if (m.memberId !== 0) {
    w.byte(8);
    w.uint64(m.memberId);
  }
  if (m.reason !== '') {
    w.byte(18);
    w.string(m.reason);
  }
  if (m.text !== '') {
    w.byte(26);
    w.string(m.text);
  }
  if (m.waitMs !== 0) {
    w.byte(32);
    w.uint64(m.waitMs);
  }
  if (m.registration !== '') {
    w.byte(42);
    w.string(m.registration);
  }
}

export function readPlanHold(r: WireReader, end: number): PlanHold {
  let memberId: number = 0;
  let reason: string = '';
  let text: string = '';
  let waitMs: number = 0;
  let registration: string = '';

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        memberId = r.uint64(end);
        break;
      case 18:
        reason = r.string(end);
        break;
      case 26:
        text = r.string(end);
        break;
      case 32:
        waitMs = r.uint64(end);
        break;
      case 42:
        registration = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.PlanHold', PlanHold.fields);
    }
  }

  return { memberId, reason, text, waitMs, registration };
}

export const PlanHold: MessageType<PlanHold> = {
  typeName: 'understudy.v1.PlanHold',
  fields: [
    /* @__PURE__ */ describeField(1, 'member_ID', 'uint64', { localName: 'memberId' }),
    /* @__PURE__ */ describeField(2, 'reason', 'string'),
    /* @__PURE__ */ describeField(3, 'text', 'string'),
    /* @__PURE__ */ describeField(4, 'wait_ms', 'uint64'),
    /* @__PURE__ */ describeField(5, 'registration', 'string'),
  ],
  create(init?: Partial<PlanHold>): PlanHold {
    return {
      memberId: init?.memberId ?? 0,
      reason: init?.reason ?? '',
      text: init?.text ?? '',
      waitMs: init?.waitMs ?? 0,
      registration: init?.registration ?? '',
    };
  },
  sizeOf: sizePlanHold,
  encode(m: PlanHold): Uint8Array {
    const w = beginMessage(sizePlanHold(m));
    writePlanHold(m, w);
    return w.take();
  },
  write: writePlanHold,
  encodeInto(m: PlanHold, w: WireWriter): void {
    w.reserve(sizePlanHold(m));
    writePlanHold(m, w);
  },
  decode(bytes: Uint8Array): PlanHold {
    const r = new WireReader(bytes);
    return readPlanHold(r, r.end);
  },
};

export interface Decision {
  /** since 1970, by the leader's clock */
  timeMs: number;
  term: number;
  type: string;
  text: string;
  /** done, refused, failed or dropped */
  outcome: string;
  /** the error, or the reason why it was refused or dropped */
  detail: string;
  /** of the resulting configuration; 0: there is none */
  configIndex: number;
}

export function sizeDecision(m: Decision): number {
  let n = 0;
  if (m.timeMs !== 0) n += 1 + sizeOfUint64(m.timeMs);
  if (m.term !== 0) n += 1 + sizeOfUint64(m.term);
  if (m.type !== '') n += 1 + sizeOfString(m.type);
  if (m.text !== '') n += 1 + sizeOfString(m.text);
  if (m.outcome !== '') n += 1 + sizeOfString(m.outcome);
  if (m.detail !== '') n += 1 + sizeOfString(m.detail);
  if (m.configIndex !== 0) n += 1 + sizeOfUint64(m.configIndex);
  return n;
}

export function writeDecision(m: Decision, w: WireWriter): void {
  if (m.timeMs !== 0) {
    w.byte(8);
    w.uint64(m.timeMs);
  }
  if (m.term !== 0) {
    w.byte(16);
    w.uint64(m.term);
  }
  if (m.type !== '') {
    w.byte(26);
    w.string(m.type);
  }
  if (m.text !== '') {
    w.byte(34);
    w.string(m.text);
  }
  if (m.outcome !== '') {
    w.byte(42);
    w.string(m.outcome);
  }
  if (m.detail !== '') {
    w.byte(50);
    w.string(m.detail);
  }
  if (m.configIndex !== 0) {
    w.byte(56);
    w.uint64(m.configIndex);
  }
}

export function readDecision(r: WireReader, end: number): Decision {
  let timeMs: number = 0;
  let term: number = 0;
  let type: string = '';
  let text: string = '';
  let outcome: string = '';
  let detail: string = '';
  let configIndex: number = 0;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        timeMs = r.uint64(end);
        break;
      case 16:
        term = r.uint64(end);
        break;
      case 26:
        type = r.string(end);
        break;
      case 34:
        text = r.string(end);
        break;
      case 42:
        outcome = r.string(end);
        break;
      case 50:
        detail = r.string(end);
        break;
      case 56:
        configIndex = r.uint64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.Decision', Decision.fields);
    }
  }

  return { timeMs, term, type, text, outcome, detail, configIndex };
}

export const Decision: MessageType<Decision> = {
  typeName: 'understudy.v1.Decision',
  fields: [
    /* @__PURE__ */ describeField(1, 'time_ms', 'uint64'),
    /* @__PURE__ */ describeField(2, 'term', 'uint64'),
    /* @__PURE__ */ describeField(3, 'type', 'string'),
    /* @__PURE__ */ describeField(4, 'text', 'string'),
    /* @__PURE__ */ describeField(5, 'outcome', 'string'),
    /* @__PURE__ */ describeField(6, 'detail', 'string'),
    /* @__PURE__ */ describeField(7, 'config_index', 'uint64'),
  ],
  create(init?: Partial<Decision>): Decision {
    return {
      timeMs: init?.timeMs ?? 0,
      term: init?.term ?? 0,
      type: init?.type ?? '',
      text: init?.text ?? '',
      outcome: init?.outcome ?? '',
      detail: init?.detail ?? '',
      configIndex: init?.configIndex ?? 0,
    };
  },
  sizeOf: sizeDecision,
  encode(m: Decision): Uint8Array {
    const w = beginMessage(sizeDecision(m));
    writeDecision(m, w);
    return w.take();
  },
  write: writeDecision,
  encodeInto(m: Decision, w: WireWriter): void {
    w.reserve(sizeDecision(m));
    writeDecision(m, w);
  },
  decode(bytes: Uint8Array): Decision {
    const r = new WireReader(bytes);
    return readDecision(r, r.end);
  },
};

export interface PlanRequest {
  /** used instead of the settings in effect */
  policy: PolicyField[];
  ignorePaused: boolean;
}

export function sizePlanRequest(m: PlanRequest): number {
  let n = 0;
  for (const item of m.policy) n += 1 + sizeOfLength(sizePolicyField(item));
  if (m.ignorePaused) n += 2;
  return n;
}

export function writePlanRequest(m: PlanRequest, w: WireWriter): void {
  for (const item of m.policy) {
    w.byte(10);
    w.varint32(sizePolicyField(item));
    writePolicyField(item, w);
  }
  if (m.ignorePaused) {
    w.byte(16);
    w.bool(m.ignorePaused);
  }
}

export function readPlanRequest(r: WireReader, end: number): PlanRequest {
  const policy: PolicyField[] = [];
  let ignorePaused: boolean = false;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        policy.push(readPolicyField(r, r.nested(end)));
        break;
      case 16:
        ignorePaused = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.PlanRequest', PlanRequest.fields);
    }
  }

  return { policy, ignorePaused };
}

export const PlanRequest: MessageType<PlanRequest> = {
  typeName: 'understudy.v1.PlanRequest',
  fields: [
    /* @__PURE__ */ describeField(1, 'policy', 'message', { repeated: true, messageType: () => PolicyField }),
    /* @__PURE__ */ describeField(2, 'ignore_paused', 'bool'),
  ],
  create(init?: Partial<PlanRequest>): PlanRequest {
    return { policy: init?.policy ?? [], ignorePaused: init?.ignorePaused ?? false };
  },
  sizeOf: sizePlanRequest,
  encode(m: PlanRequest): Uint8Array {
    const w = beginMessage(sizePlanRequest(m));
    writePlanRequest(m, w);
    return w.take();
  },
  write: writePlanRequest,
  encodeInto(m: PlanRequest, w: WireWriter): void {
    w.reserve(sizePlanRequest(m));
    writePlanRequest(m, w);
  },
  decode(bytes: Uint8Array): PlanRequest {
    const r = new WireReader(bytes);
    return readPlanRequest(r, r.end);
  },
};

export interface PlanResponse {
  header: ResponseHeader | undefined;
  actions: PlannedAction[];
  holds: PlanHold[];
  slack: number;
  explain: string[];
  nextCheckMs: number;
}

export function sizePlanResponse(m: PlanResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  for (const item of m.actions) n += 1 + sizeOfLength(sizePlannedAction(item));
  for (const item of m.holds) n += 1 + sizeOfLength(sizePlanHold(item));
  if (m.slack !== 0) n += 1 + sizeOfInt64(m.slack);
  for (const item of m.explain) n += 1 + sizeOfString(item);
  if (m.nextCheckMs !== 0) n += 1 + sizeOfUint64(m.nextCheckMs);
  return n;
}

export function writePlanResponse(m: PlanResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  for (const item of m.actions) {
    w.byte(18);
    w.varint32(sizePlannedAction(item));
    writePlannedAction(item, w);
  }
  for (const item of m.holds) {
    w.byte(26);
    w.varint32(sizePlanHold(item));
    writePlanHold(item, w);
  }
  if (m.slack !== 0) {
    w.byte(32);
    w.int64(m.slack);
  }
  for (const item of m.explain) {
    w.byte(42);
    w.string(item);
  }
  if (m.nextCheckMs !== 0) {
    w.byte(48);
    w.uint64(m.nextCheckMs);
  }
}

export function readPlanResponse(r: WireReader, end: number): PlanResponse {
  let header: ResponseHeader | undefined = undefined;
  const actions: PlannedAction[] = [];
  const holds: PlanHold[] = [];
  let slack: number = 0;
  const explain: string[] = [];
  let nextCheckMs: number = 0;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 18:
        actions.push(readPlannedAction(r, r.nested(end)));
        break;
      case 26:
        holds.push(readPlanHold(r, r.nested(end)));
        break;
      case 32:
        slack = r.int64(end);
        break;
      case 42:
        explain.push(r.string(end));
        break;
      case 48:
        nextCheckMs = r.uint64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.PlanResponse', PlanResponse.fields);
    }
  }

  return { header, actions, holds, slack, explain, nextCheckMs };
}

export const PlanResponse: MessageType<PlanResponse> = {
  typeName: 'understudy.v1.PlanResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'actions', 'message', { repeated: true, messageType: () => PlannedAction }),
    /* @__PURE__ */ describeField(3, 'holds', 'message', { repeated: true, messageType: () => PlanHold }),
    /* @__PURE__ */ describeField(4, 'slack', 'int64'),
    /* @__PURE__ */ describeField(5, 'explain', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(6, 'next_check_ms', 'uint64'),
  ],
  create(init?: Partial<PlanResponse>): PlanResponse {
    return {
      header: init?.header,
      actions: init?.actions ?? [],
      holds: init?.holds ?? [],
      slack: init?.slack ?? 0,
      explain: init?.explain ?? [],
      nextCheckMs: init?.nextCheckMs ?? 0,
    };
  },
  sizeOf: sizePlanResponse,
  encode(m: PlanResponse): Uint8Array {
    const w = beginMessage(sizePlanResponse(m));
    writePlanResponse(m, w);
    return w.take();
  },
  write: writePlanResponse,
  encodeInto(m: PlanResponse, w: WireWriter): void {
    w.reserve(sizePlanResponse(m));
    writePlanResponse(m, w);
  },
  decode(bytes: Uint8Array): PlanResponse {
    const r = new WireReader(bytes);
    return readPlanResponse(r, r.end);
  },
};

/** Values are written as on the command line: `2s`, `5`, `auto`, `true`. */
export interface PolicyField {
  name: string;
  value: string;
}

export function sizePolicyField(m: PolicyField): number {
  let n = 0;
  if (m.name !== '') n += 1 + sizeOfString(m.name);
  if (m.value !== '') n += 1 + sizeOfString(m.value);
  return n;
}

export function writePolicyField(m: PolicyField, w: WireWriter): void {
  if (m.name !== '') {
    w.byte(10);
    w.string(m.name);
  }
  if (m.value !== '') {
    w.byte(18);
    w.string(m.value);
  }
}

export function readPolicyField(r: WireReader, end: number): PolicyField {
  let name: string = '';
  let value: string = '';

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        name = r.string(end);
        break;
      case 18:
        value = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.PolicyField', PolicyField.fields);
    }
  }

  return { name, value };
}

export const PolicyField: MessageType<PolicyField> = {
  typeName: 'understudy.v1.PolicyField',
  fields: [/* @__PURE__ */ describeField(1, 'name', 'string'), /* @__PURE__ */ describeField(2, 'value', 'string')],
  create(init?: Partial<PolicyField>): PolicyField {
    return { name: init?.name ?? '', value: init?.value ?? '' };
  },
  sizeOf: sizePolicyField,
  encode(m: PolicyField): Uint8Array {
    const w = beginMessage(sizePolicyField(m));
    writePolicyField(m, w);
    return w.take();
  },
  write: writePolicyField,
  encodeInto(m: PolicyField, w: WireWriter): void {
    w.reserve(sizePolicyField(m));
    writePolicyField(m, w);
  },
  decode(bytes: Uint8Array): PolicyField {
    const r = new WireReader(bytes);
    return readPolicyField(r, r.end);
  },
};

export interface PolicySetting {
  name: string;
  value: string;
  defaultValue: string;
  /** false: `value` is the default */
  isSet: boolean;
  /** the leader recorded `value`, and no operator has set it */
  byAutomation?: boolean | undefined;
}

export function sizePolicySetting(m: PolicySetting): number {
  let n = 0;
  if (m.name !== '') n += 1 + sizeOfString(m.name);
  if (m.value !== '') n += 1 + sizeOfString(m.value);
  if (m.defaultValue !== '') n += 1 + sizeOfString(m.defaultValue);
  if (m.isSet) n += 2;
  if (m.byAutomation !== undefined) n += 2;
  return n;
}

export function writePolicySetting(m: PolicySetting, w: WireWriter): void {
  if (m.name !== '') {
    w.byte(10);
    w.string(m.name);
  }
  if (m.value !== '') {
    w.byte(18);
    w.string(m.value);
  }
  if (m.defaultValue !== '') {
    w.byte(26);
    w.string(m.defaultValue);
  }
  if (m.isSet) {
    w.byte(32);
    w.bool(m.isSet);
  }
  if (m.byAutomation !== undefined) {
    w.byte(40);
    w.bool(m.byAutomation);
  }
}

export function readPolicySetting(r: WireReader, end: number): PolicySetting {
  let name: string = '';
  let value: string = '';
  let defaultValue: string = '';
  let isSet: boolean = false;
  let byAutomation: boolean | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        name = r.string(end);
        break;
      case 18:
        value = r.string(end);
        break;
      case 26:
        defaultValue = r.string(end);
        break;
      case 32:
        isSet = r.bool(end);
        break;
      case 40:
        byAutomation = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.PolicySetting', PolicySetting.fields);
    }
  }

  return { name, value, defaultValue, isSet, byAutomation };
}

export const PolicySetting: MessageType<PolicySetting> = {
  typeName: 'understudy.v1.PolicySetting',
  fields: [
    /* @__PURE__ */ describeField(1, 'name', 'string'),
    /* @__PURE__ */ describeField(2, 'value', 'string'),
    /* @__PURE__ */ describeField(3, 'default_value', 'string'),
    /* @__PURE__ */ describeField(4, 'is_set', 'bool'),
    /* @__PURE__ */ describeField(5, 'by_automation', 'bool', { oneof: '_by_automation' }),
  ],
  create(init?: Partial<PolicySetting>): PolicySetting {
    return {
      name: init?.name ?? '',
      value: init?.value ?? '',
      defaultValue: init?.defaultValue ?? '',
      isSet: init?.isSet ?? false,
      byAutomation: init?.byAutomation,
    };
  },
  sizeOf: sizePolicySetting,
  encode(m: PolicySetting): Uint8Array {
    const w = beginMessage(sizePolicySetting(m));
    writePolicySetting(m, w);
    return w.take();
  },
  write: writePolicySetting,
  encodeInto(m: PolicySetting, w: WireWriter): void {
    w.reserve(sizePolicySetting(m));
    writePolicySetting(m, w);
  },
  decode(bytes: Uint8Array): PolicySetting {
    const r = new WireReader(bytes);
    return readPolicySetting(r, r.end);
  },
};

export type PolicyGetRequest = Record<never, never>;

export function sizePolicyGetRequest(_m: PolicyGetRequest): number {
  return 0;
}

export function writePolicyGetRequest(_m: PolicyGetRequest, _w: WireWriter): void {}

export function readPolicyGetRequest(r: WireReader, end: number): PolicyGetRequest {
  while (r.pos < end) {
    const tag = r.tag(end);
    r.unexpected(tag, end, 'understudy.v1.PolicyGetRequest', PolicyGetRequest.fields);
  }

  return {};
}

export const PolicyGetRequest: MessageType<PolicyGetRequest> = {
  typeName: 'understudy.v1.PolicyGetRequest',
  fields: [],
  create(): PolicyGetRequest {
    return {};
  },
  sizeOf: sizePolicyGetRequest,
  encode(m: PolicyGetRequest): Uint8Array {
    const w = beginMessage(sizePolicyGetRequest(m));
    writePolicyGetRequest(m, w);
    return w.take();
  },
  write: writePolicyGetRequest,
  encodeInto(m: PolicyGetRequest, w: WireWriter): void {
    w.reserve(sizePolicyGetRequest(m));
    writePolicyGetRequest(m, w);
  },
  decode(bytes: Uint8Array): PolicyGetRequest {
    const r = new WireReader(bytes);
    return readPolicyGetRequest(r, r.end);
  },
};

export interface PolicyGetResponse {
  header: ResponseHeader | undefined;
  /** counts the changes */
  version: number;
  settings: PolicySetting[];
  sharedFlags?: SharedFlags | undefined;
}

export function sizePolicyGetResponse(m: PolicyGetResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  if (m.version !== 0) n += 1 + sizeOfUint64(m.version);
  for (const item of m.settings) n += 1 + sizeOfLength(sizePolicySetting(item));
  if (m.sharedFlags !== undefined) n += 1 + sizeOfLength(sizeSharedFlags(m.sharedFlags));
  return n;
}

export function writePolicyGetResponse(m: PolicyGetResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  if (m.version !== 0) {
    w.byte(16);
    w.uint64(m.version);
  }
  for (const item of m.settings) {
    w.byte(26);
    w.varint32(sizePolicySetting(item));
    writePolicySetting(item, w);
  }
  if (m.sharedFlags !== undefined) {
    w.byte(34);
    w.varint32(sizeSharedFlags(m.sharedFlags));
    writeSharedFlags(m.sharedFlags, w);
  }
}

export function readPolicyGetResponse(r: WireReader, end: number): PolicyGetResponse {
  let header: ResponseHeader | undefined = undefined;
  let version: number = 0;
  const settings: PolicySetting[] = [];
  let sharedFlags: SharedFlags | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 16:
        version = r.uint64(end);
        break;
      case 26:
        settings.push(readPolicySetting(r, r.nested(end)));
        break;
      case 34:
        sharedFlags = readSharedFlags(r, r.nested(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.PolicyGetResponse', PolicyGetResponse.fields);
    }
  }

  return { header, version, settings, sharedFlags };
}

export const PolicyGetResponse: MessageType<PolicyGetResponse> = {
  typeName: 'understudy.v1.PolicyGetResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'version', 'uint64'),
    /* @__PURE__ */ describeField(3, 'settings', 'message', { repeated: true, messageType: () => PolicySetting }),
    /* @__PURE__ */ describeField(4, 'shared_flags', 'message', {
      oneof: '_shared_flags',
      messageType: () => SharedFlags,
    }),
  ],
  create(init?: Partial<PolicyGetResponse>): PolicyGetResponse {
    return {
      header: init?.header,
      version: init?.version ?? 0,
      settings: init?.settings ?? [],
      sharedFlags: init?.sharedFlags,
    };
  },
  sizeOf: sizePolicyGetResponse,
  encode(m: PolicyGetResponse): Uint8Array {
    const w = beginMessage(sizePolicyGetResponse(m));
    writePolicyGetResponse(m, w);
    return w.take();
  },
  write: writePolicyGetResponse,
  encodeInto(m: PolicyGetResponse, w: WireWriter): void {
    w.reserve(sizePolicyGetResponse(m));
    writePolicyGetResponse(m, w);
  },
  decode(bytes: Uint8Array): PolicyGetResponse {
    const r = new WireReader(bytes);
    return readPolicyGetResponse(r, r.end);
  },
};

/** The flags that the leader was given, and that should be equal on all machines. */
export interface SharedFlags {
  /** names without dashes, and values as on a command line */
  items: PolicyField[];
  /** the names of those that refer to files or secrets */
  withheld: string[];
}

export function sizeSharedFlags(m: SharedFlags): number {
  let n = 0;
  for (const item of m.items) n += 1 + sizeOfLength(sizePolicyField(item));
  for (const item of m.withheld) n += 1 + sizeOfString(item);
  return n;
}

export function writeSharedFlags(m: SharedFlags, w: WireWriter): void {
  for (const item of m.items) {
    w.byte(10);
    w.varint32(sizePolicyField(item));
    writePolicyField(item, w);
  }
  for (const item of m.withheld) {
    w.byte(18);
    w.string(item);
  }
}

export function readSharedFlags(r: WireReader, end: number): SharedFlags {
  const items: PolicyField[] = [];
  const withheld: string[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        items.push(readPolicyField(r, r.nested(end)));
        break;
      case 18:
        withheld.push(r.string(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.SharedFlags', SharedFlags.fields);
    }
  }

  return { items, withheld };
}

export const SharedFlags: MessageType<SharedFlags> = {
  typeName: 'understudy.v1.SharedFlags',
  fields: [
    /* @__PURE__ */ describeField(1, 'items', 'message', { repeated: true, messageType: () => PolicyField }),
    /* @__PURE__ */ describeField(2, 'withheld', 'string', { repeated: true }),
  ],
  create(init?: Partial<SharedFlags>): SharedFlags {
    return { items: init?.items ?? [], withheld: init?.withheld ?? [] };
  },
  sizeOf: sizeSharedFlags,
  encode(m: SharedFlags): Uint8Array {
    const w = beginMessage(sizeSharedFlags(m));
    writeSharedFlags(m, w);
    return w.take();
  },
  write: writeSharedFlags,
  encodeInto(m: SharedFlags, w: WireWriter): void {
    w.reserve(sizeSharedFlags(m));
    writeSharedFlags(m, w);
  },
  decode(bytes: Uint8Array): SharedFlags {
    const r = new WireReader(bytes);
    return readSharedFlags(r, r.end);
  },
};

export interface PolicySetRequest {
  fields: PolicyField[];
  /** names of fields to reset to their defaults */
  reset: string[];
  /** refused if the policy has another version; 0: not checked */
  version: number;
}

export function sizePolicySetRequest(m: PolicySetRequest): number {
  let n = 0;
  for (const item of m.fields) n += 1 + sizeOfLength(sizePolicyField(item));
  for (const item of m.reset) n += 1 + sizeOfString(item);
  if (m.version !== 0) n += 1 + sizeOfUint64(m.version);
  return n;
}

export function writePolicySetRequest(m: PolicySetRequest, w: WireWriter): void {
  for (const item of m.fields) {
    w.byte(10);
    w.varint32(sizePolicyField(item));
    writePolicyField(item, w);
  }
  for (const item of m.reset) {
    w.byte(18);
    w.string(item);
  }
  if (m.version !== 0) {
    w.byte(24);
    w.uint64(m.version);
  }
}

export function readPolicySetRequest(r: WireReader, end: number): PolicySetRequest {
  const fields: PolicyField[] = [];
  const reset: string[] = [];
  let version: number = 0;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        fields.push(readPolicyField(r, r.nested(end)));
        break;
      case 18:
        reset.push(r.string(end));
        break;
      case 24:
        version = r.uint64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.PolicySetRequest', PolicySetRequest.fields);
    }
  }

  return { fields, reset, version };
}

export const PolicySetRequest: MessageType<PolicySetRequest> = {
  typeName: 'understudy.v1.PolicySetRequest',
  fields: [
    /* @__PURE__ */ describeField(1, 'fields', 'message', { repeated: true, messageType: () => PolicyField }),
    /* @__PURE__ */ describeField(2, 'reset', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(3, 'version', 'uint64'),
  ],
  create(init?: Partial<PolicySetRequest>): PolicySetRequest {
    return { fields: init?.fields ?? [], reset: init?.reset ?? [], version: init?.version ?? 0 };
  },
  sizeOf: sizePolicySetRequest,
  encode(m: PolicySetRequest): Uint8Array {
    const w = beginMessage(sizePolicySetRequest(m));
    writePolicySetRequest(m, w);
    return w.take();
  },
  write: writePolicySetRequest,
  encodeInto(m: PolicySetRequest, w: WireWriter): void {
    w.reserve(sizePolicySetRequest(m));
    writePolicySetRequest(m, w);
  },
  decode(bytes: Uint8Array): PolicySetRequest {
    const r = new WireReader(bytes);
    return readPolicySetRequest(r, r.end);
  },
};

export interface PolicySetResponse {
  header: ResponseHeader | undefined;
  version: number;
  settings: PolicySetting[];
}

export function sizePolicySetResponse(m: PolicySetResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  if (m.version !== 0) n += 1 + sizeOfUint64(m.version);
  for (const item of m.settings) n += 1 + sizeOfLength(sizePolicySetting(item));
  return n;
}

export function writePolicySetResponse(m: PolicySetResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  if (m.version !== 0) {
    w.byte(16);
    w.uint64(m.version);
  }
  for (const item of m.settings) {
    w.byte(26);
    w.varint32(sizePolicySetting(item));
    writePolicySetting(item, w);
  }
}

export function readPolicySetResponse(r: WireReader, end: number): PolicySetResponse {
  let header: ResponseHeader | undefined = undefined;
  let version: number = 0;
  const settings: PolicySetting[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 16:
        version = r.uint64(end);
        break;
      case 26:
        settings.push(readPolicySetting(r, r.nested(end)));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.PolicySetResponse', PolicySetResponse.fields);
    }
  }

  return { header, version, settings };
}

export const PolicySetResponse: MessageType<PolicySetResponse> = {
  typeName: 'understudy.v1.PolicySetResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'version', 'uint64'),
    /* @__PURE__ */ describeField(3, 'settings', 'message', { repeated: true, messageType: () => PolicySetting }),
  ],
  create(init?: Partial<PolicySetResponse>): PolicySetResponse {
    return { header: init?.header, version: init?.version ?? 0, settings: init?.settings ?? [] };
  },
  sizeOf: sizePolicySetResponse,
  encode(m: PolicySetResponse): Uint8Array {
    const w = beginMessage(sizePolicySetResponse(m));
    writePolicySetResponse(m, w);
    return w.take();
  },
  write: writePolicySetResponse,
  encodeInto(m: PolicySetResponse, w: WireWriter): void {
    w.reserve(sizePolicySetResponse(m));
    writePolicySetResponse(m, w);
  },
  decode(bytes: Uint8Array): PolicySetResponse {
    const r = new WireReader(bytes);
    return readPolicySetResponse(r, r.end);
  },
};

export interface AddMemberRequest {
  peerUrls: string[];
  role: AddedRole;
  /** of a learner: manual, auto, or some of join,size,failover; empty: manual */
  promote: string;
  zone: string;
  /** what to call the member until it starts */
  name?: string | undefined;
}

export function sizeAddMemberRequest(m: AddMemberRequest): number {
  let n = 0;
  for (const item of m.peerUrls) n += 1 + sizeOfString(item);
  if (m.role !== 0) n += 1 + sizeOfInt32(m.role);
  if (m.promote !== '') n += 1 + sizeOfString(m.promote);
  if (m.zone !== '') n += 1 + sizeOfString(m.zone);
  if (m.name !== undefined) n += 1 + sizeOfString(m.name);
  return n;
}

export function writeAddMemberRequest(m: AddMemberRequest, w: WireWriter): void {
  for (const item of m.peerUrls) {
    w.byte(10);
    w.string(item);
  }
  if (m.role !== 0) {
    w.byte(16);
    w.int32(m.role);
  }
  if (m.promote !== '') {
    w.byte(26);
    w.string(m.promote);
  }
  if (m.zone !== '') {
    w.byte(34);
    w.string(m.zone);
  }
  if (m.name !== undefined) {
    w.byte(42);
    w.string(m.name);
  }
}

export function readAddMemberRequest(r: WireReader, end: number): AddMemberRequest {
  const peerUrls: string[] = [];
  let role: AddedRole = 0;
  let promote: string = '';
  let zone: string = '';
  let name: string | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        peerUrls.push(r.string(end));
        break;
      case 16:
        role = r.int32(end) as AddedRole;
        break;
      case 26:
        promote = r.string(end);
        break;
      case 34:
        zone = r.string(end);
        break;
      case 42:
        name = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.AddMemberRequest', AddMemberRequest.fields);
    }
  }

  return { peerUrls, role, promote, zone, name };
}

export const AddMemberRequest: MessageType<AddMemberRequest> = {
  typeName: 'understudy.v1.AddMemberRequest',
  fields: [
    /* @__PURE__ */ describeField(1, 'peerURLs', 'string', { localName: 'peerUrls', repeated: true }),
    /* @__PURE__ */ describeField(2, 'role', 'enum', { enumType: AddedRoleEnum }),
    /* @__PURE__ */ describeField(3, 'promote', 'string'),
    /* @__PURE__ */ describeField(4, 'zone', 'string'),
    /* @__PURE__ */ describeField(5, 'name', 'string', { oneof: '_name' }),
  ],
  create(init?: Partial<AddMemberRequest>): AddMemberRequest {
    return {
      peerUrls: init?.peerUrls ?? [],
      role: init?.role ?? 0,
      promote: init?.promote ?? '',
      zone: init?.zone ?? '',
      name: init?.name,
    };
  },
  sizeOf: sizeAddMemberRequest,
  encode(m: AddMemberRequest): Uint8Array {
    const w = beginMessage(sizeAddMemberRequest(m));
    writeAddMemberRequest(m, w);
    return w.take();
  },
  write: writeAddMemberRequest,
  encodeInto(m: AddMemberRequest, w: WireWriter): void {
    w.reserve(sizeAddMemberRequest(m));
    writeAddMemberRequest(m, w);
  },
  decode(bytes: Uint8Array): AddMemberRequest {
    const r = new WireReader(bytes);
    return readAddMemberRequest(r, r.end);
  },
};

export interface AddMemberResponse {
  header: ResponseHeader | undefined;
  member: LadderMember | undefined;
  members: LadderMember[];
}

export function sizeAddMemberResponse(m: AddMemberResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  if (m.member !== undefined) n += 1 + sizeOfLength(sizeLadderMember(m.member));
  for (const item of m.members) n += 1 + sizeOfLength(sizeLadderMember(item));
  return n;
}

export function writeAddMemberResponse(m: AddMemberResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  if (m.member !== undefined) {
    w.byte(18);
    w.varint32(sizeLadderMember(m.member));
    writeLadderMember(m.member, w);
  }
  for (const item of m.members) {
    w.byte(26);
    w.varint32(sizeLadderMember(item));
    writeLadderMember(item, w);
  }
}

export function readAddMemberResponse(r: WireReader, end: number): AddMemberResponse {
  let header: ResponseHeader | undefined = undefined;
  let member: LadderMember | undefined = undefined;
  const members: LadderMember[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 18:
        member = readLadderMember(r, r.nested(end));
        break;
      case 26:
        members.push(readLadderMember(r, r.nested(end)));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.AddMemberResponse', AddMemberResponse.fields);
    }
  }

  return { header, member, members };
}

export const AddMemberResponse: MessageType<AddMemberResponse> = {
  typeName: 'understudy.v1.AddMemberResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'member', 'message', { messageType: () => LadderMember }),
    /* @__PURE__ */ describeField(3, 'members', 'message', { repeated: true, messageType: () => LadderMember }),
  ],
  create(init?: Partial<AddMemberResponse>): AddMemberResponse {
    return { header: init?.header, member: init?.member, members: init?.members ?? [] };
  },
  sizeOf: sizeAddMemberResponse,
  encode(m: AddMemberResponse): Uint8Array {
    const w = beginMessage(sizeAddMemberResponse(m));
    writeAddMemberResponse(m, w);
    return w.take();
  },
  write: writeAddMemberResponse,
  encodeInto(m: AddMemberResponse, w: WireWriter): void {
    w.reserve(sizeAddMemberResponse(m));
    writeAddMemberResponse(m, w);
  },
  decode(bytes: Uint8Array): AddMemberResponse {
    const r = new WireReader(bytes);
    return readAddMemberResponse(r, r.end);
  },
};

export interface PromoteMemberRequest {
  id: number;
}

export function sizePromoteMemberRequest(m: PromoteMemberRequest): number {
  let n = 0;
  if (m.id !== 0) n += 1 + sizeOfUint64(m.id);
  return n;
}

export function writePromoteMemberRequest(m: PromoteMemberRequest, w: WireWriter): void {
  if (m.id !== 0) {
    w.byte(8);
    w.uint64(m.id);
  }
}

export function readPromoteMemberRequest(r: WireReader, end: number): PromoteMemberRequest {
  let id: number = 0;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        id = r.uint64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.PromoteMemberRequest', PromoteMemberRequest.fields);
    }
  }

  return { id };
}

export const PromoteMemberRequest: MessageType<PromoteMemberRequest> = {
  typeName: 'understudy.v1.PromoteMemberRequest',
  fields: [/* @__PURE__ */ describeField(1, 'ID', 'uint64', { localName: 'id' })],
  create(init?: Partial<PromoteMemberRequest>): PromoteMemberRequest {
    return { id: init?.id ?? 0 };
  },
  sizeOf: sizePromoteMemberRequest,
  encode(m: PromoteMemberRequest): Uint8Array {
    const w = beginMessage(sizePromoteMemberRequest(m));
    writePromoteMemberRequest(m, w);
    return w.take();
  },
  write: writePromoteMemberRequest,
  encodeInto(m: PromoteMemberRequest, w: WireWriter): void {
    w.reserve(sizePromoteMemberRequest(m));
    writePromoteMemberRequest(m, w);
  },
  decode(bytes: Uint8Array): PromoteMemberRequest {
    const r = new WireReader(bytes);
    return readPromoteMemberRequest(r, r.end);
  },
};

export interface PromoteMemberResponse {
  header: ResponseHeader | undefined;
  members: LadderMember[];
  /** false: it was a voter already */
  changed: boolean;
}

export function sizePromoteMemberResponse(m: PromoteMemberResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  for (const item of m.members) n += 1 + sizeOfLength(sizeLadderMember(item));
  if (m.changed) n += 2;
  return n;
}

export function writePromoteMemberResponse(m: PromoteMemberResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  for (const item of m.members) {
    w.byte(18);
    w.varint32(sizeLadderMember(item));
    writeLadderMember(item, w);
  }
  if (m.changed) {
    w.byte(24);
    w.bool(m.changed);
  }
}

export function readPromoteMemberResponse(r: WireReader, end: number): PromoteMemberResponse {
  let header: ResponseHeader | undefined = undefined;
  const members: LadderMember[] = [];
  let changed: boolean = false;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 18:
        members.push(readLadderMember(r, r.nested(end)));
        break;
      case 24:
        changed = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.PromoteMemberResponse', PromoteMemberResponse.fields);
    }
  }

  return { header, members, changed };
}

export const PromoteMemberResponse: MessageType<PromoteMemberResponse> = {
  typeName: 'understudy.v1.PromoteMemberResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'members', 'message', { repeated: true, messageType: () => LadderMember }),
    /* @__PURE__ */ describeField(3, 'changed', 'bool'),
  ],
  create(init?: Partial<PromoteMemberResponse>): PromoteMemberResponse {
    return { header: init?.header, members: init?.members ?? [], changed: init?.changed ?? false };
  },
  sizeOf: sizePromoteMemberResponse,
  encode(m: PromoteMemberResponse): Uint8Array {
    const w = beginMessage(sizePromoteMemberResponse(m));
    writePromoteMemberResponse(m, w);
    return w.take();
  },
  write: writePromoteMemberResponse,
  encodeInto(m: PromoteMemberResponse, w: WireWriter): void {
    w.reserve(sizePromoteMemberResponse(m));
    writePromoteMemberResponse(m, w);
  },
  decode(bytes: Uint8Array): PromoteMemberResponse {
    const r = new WireReader(bytes);
    return readPromoteMemberResponse(r, r.end);
  },
};

export interface DemoteMemberRequest {
  id: number;
}

export function sizeDemoteMemberRequest(m: DemoteMemberRequest): number {
  let n = 0;
  if (m.id !== 0) n += 1 + sizeOfUint64(m.id);
  return n;
}

export function writeDemoteMemberRequest(m: DemoteMemberRequest, w: WireWriter): void {
  if (m.id !== 0) {
    w.byte(8);
    w.uint64(m.id);
  }
}

export function readDemoteMemberRequest(r: WireReader, end: number): DemoteMemberRequest {
  let id: number = 0;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        id = r.uint64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.DemoteMemberRequest', DemoteMemberRequest.fields);
    }
  }

  return { id };
}

export const DemoteMemberRequest: MessageType<DemoteMemberRequest> = {
  typeName: 'understudy.v1.DemoteMemberRequest',
  fields: [/* @__PURE__ */ describeField(1, 'ID', 'uint64', { localName: 'id' })],
  create(init?: Partial<DemoteMemberRequest>): DemoteMemberRequest {
    return { id: init?.id ?? 0 };
  },
  sizeOf: sizeDemoteMemberRequest,
  encode(m: DemoteMemberRequest): Uint8Array {
    const w = beginMessage(sizeDemoteMemberRequest(m));
    writeDemoteMemberRequest(m, w);
    return w.take();
  },
  write: writeDemoteMemberRequest,
  encodeInto(m: DemoteMemberRequest, w: WireWriter): void {
    w.reserve(sizeDemoteMemberRequest(m));
    writeDemoteMemberRequest(m, w);
  },
  decode(bytes: Uint8Array): DemoteMemberRequest {
    const r = new WireReader(bytes);
    return readDemoteMemberRequest(r, r.end);
  },
};

export interface DemoteMemberResponse {
  header: ResponseHeader | undefined;
  members: LadderMember[];
  /** false: it did not vote */
  changed: boolean;
}

export function sizeDemoteMemberResponse(m: DemoteMemberResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  for (const item of m.members) n += 1 + sizeOfLength(sizeLadderMember(item));
  if (m.changed) n += 2;
  return n;
}

export function writeDemoteMemberResponse(m: DemoteMemberResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  for (const item of m.members) {
    w.byte(18);
    w.varint32(sizeLadderMember(item));
    writeLadderMember(item, w);
  }
  if (m.changed) {
    w.byte(24);
    w.bool(m.changed);
  }
}

export function readDemoteMemberResponse(r: WireReader, end: number): DemoteMemberResponse {
  let header: ResponseHeader | undefined = undefined;
  const members: LadderMember[] = [];
  let changed: boolean = false;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 18:
        members.push(readLadderMember(r, r.nested(end)));
        break;
      case 24:
        changed = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.DemoteMemberResponse', DemoteMemberResponse.fields);
    }
  }

  return { header, members, changed };
}

export const DemoteMemberResponse: MessageType<DemoteMemberResponse> = {
  typeName: 'understudy.v1.DemoteMemberResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'members', 'message', { repeated: true, messageType: () => LadderMember }),
    /* @__PURE__ */ describeField(3, 'changed', 'bool'),
  ],
  create(init?: Partial<DemoteMemberResponse>): DemoteMemberResponse {
    return { header: init?.header, members: init?.members ?? [], changed: init?.changed ?? false };
  },
  sizeOf: sizeDemoteMemberResponse,
  encode(m: DemoteMemberResponse): Uint8Array {
    const w = beginMessage(sizeDemoteMemberResponse(m));
    writeDemoteMemberResponse(m, w);
    return w.take();
  },
  write: writeDemoteMemberResponse,
  encodeInto(m: DemoteMemberResponse, w: WireWriter): void {
    w.reserve(sizeDemoteMemberResponse(m));
    writeDemoteMemberResponse(m, w);
  },
  decode(bytes: Uint8Array): DemoteMemberResponse {
    const r = new WireReader(bytes);
    return readDemoteMemberResponse(r, r.end);
  },
};

export interface ReplaceMemberRequest {
  id: number;
  /** of the new machine; none: a standby is used */
  peerUrls: string[];
  zone: string;
  /** what to call the new member until it starts */
  name?: string | undefined;
}

export function sizeReplaceMemberRequest(m: ReplaceMemberRequest): number {
  let n = 0;
  if (m.id !== 0) n += 1 + sizeOfUint64(m.id);
  for (const item of m.peerUrls) n += 1 + sizeOfString(item);
  if (m.zone !== '') n += 1 + sizeOfString(m.zone);
  if (m.name !== undefined) n += 1 + sizeOfString(m.name);
  return n;
}

export function writeReplaceMemberRequest(m: ReplaceMemberRequest, w: WireWriter): void {
  if (m.id !== 0) {
    w.byte(8);
    w.uint64(m.id);
  }
  for (const item of m.peerUrls) {
    w.byte(18);
    w.string(item);
  }
  if (m.zone !== '') {
    w.byte(26);
    w.string(m.zone);
  }
  if (m.name !== undefined) {
    w.byte(34);
    w.string(m.name);
  }
}

export function readReplaceMemberRequest(r: WireReader, end: number): ReplaceMemberRequest {
  let id: number = 0;
  const peerUrls: string[] = [];
  let zone: string = '';
  let name: string | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        id = r.uint64(end);
        break;
      case 18:
        peerUrls.push(r.string(end));
        break;
      case 26:
        zone = r.string(end);
        break;
      case 34:
        name = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.ReplaceMemberRequest', ReplaceMemberRequest.fields);
    }
  }

  return { id, peerUrls, zone, name };
}

export const ReplaceMemberRequest: MessageType<ReplaceMemberRequest> = {
  typeName: 'understudy.v1.ReplaceMemberRequest',
  fields: [
    /* @__PURE__ */ describeField(1, 'ID', 'uint64', { localName: 'id' }),
    /* @__PURE__ */ describeField(2, 'peerURLs', 'string', { localName: 'peerUrls', repeated: true }),
    /* @__PURE__ */ describeField(3, 'zone', 'string'),
    /* @__PURE__ */ describeField(4, 'name', 'string', { oneof: '_name' }),
  ],
  create(init?: Partial<ReplaceMemberRequest>): ReplaceMemberRequest {
    return { id: init?.id ?? 0, peerUrls: init?.peerUrls ?? [], zone: init?.zone ?? '', name: init?.name };
  },
  sizeOf: sizeReplaceMemberRequest,
  encode(m: ReplaceMemberRequest): Uint8Array {
    const w = beginMessage(sizeReplaceMemberRequest(m));
    writeReplaceMemberRequest(m, w);
    return w.take();
  },
  write: writeReplaceMemberRequest,
  encodeInto(m: ReplaceMemberRequest, w: WireWriter): void {
    w.reserve(sizeReplaceMemberRequest(m));
    writeReplaceMemberRequest(m, w);
  },
  decode(bytes: Uint8Array): ReplaceMemberRequest {
    const r = new WireReader(bytes);
    return readReplaceMemberRequest(r, r.end);
  },
};

export interface ReplaceMemberResponse {
  header: ResponseHeader | undefined;
  /** the learner that was added; absent if a standby is used */
  member: LadderMember | undefined;
  members: LadderMember[];
}

export function sizeReplaceMemberResponse(m: ReplaceMemberResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  if (m.member !== undefined) n += 1 + sizeOfLength(sizeLadderMember(m.member));
  for (const item of m.members) n += 1 + sizeOfLength(sizeLadderMember(item));
  return n;
}

export function writeReplaceMemberResponse(m: ReplaceMemberResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  if (m.member !== undefined) {
    w.byte(18);
    w.varint32(sizeLadderMember(m.member));
    writeLadderMember(m.member, w);
  }
  for (const item of m.members) {
    w.byte(26);
    w.varint32(sizeLadderMember(item));
    writeLadderMember(item, w);
  }
}

export function readReplaceMemberResponse(r: WireReader, end: number): ReplaceMemberResponse {
  let header: ResponseHeader | undefined = undefined;
  let member: LadderMember | undefined = undefined;
  const members: LadderMember[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 18:
        member = readLadderMember(r, r.nested(end));
        break;
      case 26:
        members.push(readLadderMember(r, r.nested(end)));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.ReplaceMemberResponse', ReplaceMemberResponse.fields);
    }
  }

  return { header, member, members };
}

export const ReplaceMemberResponse: MessageType<ReplaceMemberResponse> = {
  typeName: 'understudy.v1.ReplaceMemberResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'member', 'message', { messageType: () => LadderMember }),
    /* @__PURE__ */ describeField(3, 'members', 'message', { repeated: true, messageType: () => LadderMember }),
  ],
  create(init?: Partial<ReplaceMemberResponse>): ReplaceMemberResponse {
    return { header: init?.header, member: init?.member, members: init?.members ?? [] };
  },
  sizeOf: sizeReplaceMemberResponse,
  encode(m: ReplaceMemberResponse): Uint8Array {
    const w = beginMessage(sizeReplaceMemberResponse(m));
    writeReplaceMemberResponse(m, w);
    return w.take();
  },
  write: writeReplaceMemberResponse,
  encodeInto(m: ReplaceMemberResponse, w: WireWriter): void {
    w.reserve(sizeReplaceMemberResponse(m));
    writeReplaceMemberResponse(m, w);
  },
  decode(bytes: Uint8Array): ReplaceMemberResponse {
    const r = new WireReader(bytes);
    return readReplaceMemberResponse(r, r.end);
  },
};

export interface DrainRequest {
  id: number;
  cancel: boolean;
}

export function sizeDrainRequest(m: DrainRequest): number {
  let n = 0;
  if (m.id !== 0) n += 1 + sizeOfUint64(m.id);
  if (m.cancel) n += 2;
  return n;
}

export function writeDrainRequest(m: DrainRequest, w: WireWriter): void {
  if (m.id !== 0) {
    w.byte(8);
    w.uint64(m.id);
  }
  if (m.cancel) {
    w.byte(16);
    w.bool(m.cancel);
  }
}

export function readDrainRequest(r: WireReader, end: number): DrainRequest {
  let id: number = 0;
  let cancel: boolean = false;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        id = r.uint64(end);
        break;
      case 16:
        cancel = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.DrainRequest', DrainRequest.fields);
    }
  }

  return { id, cancel };
}

export const DrainRequest: MessageType<DrainRequest> = {
  typeName: 'understudy.v1.DrainRequest',
  fields: [
    /* @__PURE__ */ describeField(1, 'ID', 'uint64', { localName: 'id' }),
    /* @__PURE__ */ describeField(2, 'cancel', 'bool'),
  ],
  create(init?: Partial<DrainRequest>): DrainRequest {
    return { id: init?.id ?? 0, cancel: init?.cancel ?? false };
  },
  sizeOf: sizeDrainRequest,
  encode(m: DrainRequest): Uint8Array {
    const w = beginMessage(sizeDrainRequest(m));
    writeDrainRequest(m, w);
    return w.take();
  },
  write: writeDrainRequest,
  encodeInto(m: DrainRequest, w: WireWriter): void {
    w.reserve(sizeDrainRequest(m));
    writeDrainRequest(m, w);
  },
  decode(bytes: Uint8Array): DrainRequest {
    const r = new WireReader(bytes);
    return readDrainRequest(r, r.end);
  },
};

export interface DrainResponse {
  header: ResponseHeader | undefined;
  members: LadderMember[];
}

export function sizeDrainResponse(m: DrainResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  for (const item of m.members) n += 1 + sizeOfLength(sizeLadderMember(item));
  return n;
}

export function writeDrainResponse(m: DrainResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  for (const item of m.members) {
    w.byte(18);
    w.varint32(sizeLadderMember(item));
    writeLadderMember(item, w);
  }
}

export function readDrainResponse(r: WireReader, end: number): DrainResponse {
  let header: ResponseHeader | undefined = undefined;
  const members: LadderMember[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 18:
        members.push(readLadderMember(r, r.nested(end)));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.DrainResponse', DrainResponse.fields);
    }
  }

  return { header, members };
}

export const DrainResponse: MessageType<DrainResponse> = {
  typeName: 'understudy.v1.DrainResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'members', 'message', { repeated: true, messageType: () => LadderMember }),
  ],
  create(init?: Partial<DrainResponse>): DrainResponse {
    return { header: init?.header, members: init?.members ?? [] };
  },
  sizeOf: sizeDrainResponse,
  encode(m: DrainResponse): Uint8Array {
    const w = beginMessage(sizeDrainResponse(m));
    writeDrainResponse(m, w);
    return w.take();
  },
  write: writeDrainResponse,
  encodeInto(m: DrainResponse, w: WireWriter): void {
    w.reserve(sizeDrainResponse(m));
    writeDrainResponse(m, w);
  },
  decode(bytes: Uint8Array): DrainResponse {
    const r = new WireReader(bytes);
    return readDrainResponse(r, r.end);
  },
};

export type PauseRequest = Record<never, never>;

export function sizePauseRequest(_m: PauseRequest): number {
  return 0;
}

export function writePauseRequest(_m: PauseRequest, _w: WireWriter): void {}

export function readPauseRequest(r: WireReader, end: number): PauseRequest {
  while (r.pos < end) {
    const tag = r.tag(end);
    r.unexpected(tag, end, 'understudy.v1.PauseRequest', PauseRequest.fields);
  }

  return {};
}

export const PauseRequest: MessageType<PauseRequest> = {
  typeName: 'understudy.v1.PauseRequest',
  fields: [],
  create(): PauseRequest {
    return {};
  },
  sizeOf: sizePauseRequest,
  encode(m: PauseRequest): Uint8Array {
    const w = beginMessage(sizePauseRequest(m));
    writePauseRequest(m, w);
    return w.take();
  },
  write: writePauseRequest,
  encodeInto(m: PauseRequest, w: WireWriter): void {
    w.reserve(sizePauseRequest(m));
    writePauseRequest(m, w);
  },
  decode(bytes: Uint8Array): PauseRequest {
    const r = new WireReader(bytes);
    return readPauseRequest(r, r.end);
  },
};

export interface PauseResponse {
  header: ResponseHeader | undefined;
  changed: boolean;
}

export function sizePauseResponse(m: PauseResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  if (m.changed) n += 2;
  return n;
}

export function writePauseResponse(m: PauseResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  if (m.changed) {
    w.byte(16);
    w.bool(m.changed);
  }
}

export function readPauseResponse(r: WireReader, end: number): PauseResponse {
  let header: ResponseHeader | undefined = undefined;
  let changed: boolean = false;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 16:
        changed = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.PauseResponse', PauseResponse.fields);
    }
  }

  return { header, changed };
}

export const PauseResponse: MessageType<PauseResponse> = {
  typeName: 'understudy.v1.PauseResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'changed', 'bool'),
  ],
  create(init?: Partial<PauseResponse>): PauseResponse {
    return { header: init?.header, changed: init?.changed ?? false };
  },
  sizeOf: sizePauseResponse,
  encode(m: PauseResponse): Uint8Array {
    const w = beginMessage(sizePauseResponse(m));
    writePauseResponse(m, w);
    return w.take();
  },
  write: writePauseResponse,
  encodeInto(m: PauseResponse, w: WireWriter): void {
    w.reserve(sizePauseResponse(m));
    writePauseResponse(m, w);
  },
  decode(bytes: Uint8Array): PauseResponse {
    const r = new WireReader(bytes);
    return readPauseResponse(r, r.end);
  },
};

export type ResumeRequest = Record<never, never>;

export function sizeResumeRequest(_m: ResumeRequest): number {
  return 0;
}

export function writeResumeRequest(_m: ResumeRequest, _w: WireWriter): void {}

export function readResumeRequest(r: WireReader, end: number): ResumeRequest {
  while (r.pos < end) {
    const tag = r.tag(end);
    r.unexpected(tag, end, 'understudy.v1.ResumeRequest', ResumeRequest.fields);
  }

  return {};
}

export const ResumeRequest: MessageType<ResumeRequest> = {
  typeName: 'understudy.v1.ResumeRequest',
  fields: [],
  create(): ResumeRequest {
    return {};
  },
  sizeOf: sizeResumeRequest,
  encode(m: ResumeRequest): Uint8Array {
    const w = beginMessage(sizeResumeRequest(m));
    writeResumeRequest(m, w);
    return w.take();
  },
  write: writeResumeRequest,
  encodeInto(m: ResumeRequest, w: WireWriter): void {
    w.reserve(sizeResumeRequest(m));
    writeResumeRequest(m, w);
  },
  decode(bytes: Uint8Array): ResumeRequest {
    const r = new WireReader(bytes);
    return readResumeRequest(r, r.end);
  },
};

export interface ResumeResponse {
  header: ResponseHeader | undefined;
  changed: boolean;
}

export function sizeResumeResponse(m: ResumeResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  if (m.changed) n += 2;
  return n;
}

export function writeResumeResponse(m: ResumeResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  if (m.changed) {
    w.byte(16);
    w.bool(m.changed);
  }
}

export function readResumeResponse(r: WireReader, end: number): ResumeResponse {
  let header: ResponseHeader | undefined = undefined;
  let changed: boolean = false;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 16:
        changed = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.ResumeResponse', ResumeResponse.fields);
    }
  }

  return { header, changed };
}

export const ResumeResponse: MessageType<ResumeResponse> = {
  typeName: 'understudy.v1.ResumeResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'changed', 'bool'),
  ],
  create(init?: Partial<ResumeResponse>): ResumeResponse {
    return { header: init?.header, changed: init?.changed ?? false };
  },
  sizeOf: sizeResumeResponse,
  encode(m: ResumeResponse): Uint8Array {
    const w = beginMessage(sizeResumeResponse(m));
    writeResumeResponse(m, w);
    return w.take();
  },
  write: writeResumeResponse,
  encodeInto(m: ResumeResponse, w: WireWriter): void {
    w.reserve(sizeResumeResponse(m));
    writeResumeResponse(m, w);
  },
  decode(bytes: Uint8Array): ResumeResponse {
    const r = new WireReader(bytes);
    return readResumeResponse(r, r.end);
  },
};

export type StandbyListRequest = Record<never, never>;

export function sizeStandbyListRequest(_m: StandbyListRequest): number {
  return 0;
}

export function writeStandbyListRequest(_m: StandbyListRequest, _w: WireWriter): void {}

export function readStandbyListRequest(r: WireReader, end: number): StandbyListRequest {
  while (r.pos < end) {
    const tag = r.tag(end);
    r.unexpected(tag, end, 'understudy.v1.StandbyListRequest', StandbyListRequest.fields);
  }

  return {};
}

export const StandbyListRequest: MessageType<StandbyListRequest> = {
  typeName: 'understudy.v1.StandbyListRequest',
  fields: [],
  create(): StandbyListRequest {
    return {};
  },
  sizeOf: sizeStandbyListRequest,
  encode(m: StandbyListRequest): Uint8Array {
    const w = beginMessage(sizeStandbyListRequest(m));
    writeStandbyListRequest(m, w);
    return w.take();
  },
  write: writeStandbyListRequest,
  encodeInto(m: StandbyListRequest, w: WireWriter): void {
    w.reserve(sizeStandbyListRequest(m));
    writeStandbyListRequest(m, w);
  },
  decode(bytes: Uint8Array): StandbyListRequest {
    const r = new WireReader(bytes);
    return readStandbyListRequest(r, r.end);
  },
};

export interface StandbyListResponse {
  header: ResponseHeader | undefined;
  standbys: StandbyEntry[];
}

export function sizeStandbyListResponse(m: StandbyListResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  for (const item of m.standbys) n += 1 + sizeOfLength(sizeStandbyEntry(item));
  return n;
}

export function writeStandbyListResponse(m: StandbyListResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  for (const item of m.standbys) {
    w.byte(18);
    w.varint32(sizeStandbyEntry(item));
    writeStandbyEntry(item, w);
  }
}

export function readStandbyListResponse(r: WireReader, end: number): StandbyListResponse {
  let header: ResponseHeader | undefined = undefined;
  const standbys: StandbyEntry[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 18:
        standbys.push(readStandbyEntry(r, r.nested(end)));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.StandbyListResponse', StandbyListResponse.fields);
    }
  }

  return { header, standbys };
}

export const StandbyListResponse: MessageType<StandbyListResponse> = {
  typeName: 'understudy.v1.StandbyListResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'standbys', 'message', { repeated: true, messageType: () => StandbyEntry }),
  ],
  create(init?: Partial<StandbyListResponse>): StandbyListResponse {
    return { header: init?.header, standbys: init?.standbys ?? [] };
  },
  sizeOf: sizeStandbyListResponse,
  encode(m: StandbyListResponse): Uint8Array {
    const w = beginMessage(sizeStandbyListResponse(m));
    writeStandbyListResponse(m, w);
    return w.take();
  },
  write: writeStandbyListResponse,
  encodeInto(m: StandbyListResponse, w: WireWriter): void {
    w.reserve(sizeStandbyListResponse(m));
    writeStandbyListResponse(m, w);
  },
  decode(bytes: Uint8Array): StandbyListResponse {
    const r = new WireReader(bytes);
    return readStandbyListResponse(r, r.end);
  },
};

export interface StandbyEntry {
  registration: string;
  name: string;
  peerUrls: string[];
  clientUrls: string[];
  zone: string;
  /** is never activated */
  standbyOnly: boolean;
  minProtocol: number;
  maxProtocol: number;
  connected: boolean;
  /** since its last report; 0 while it is connected */
  silentMs: number;
  reserved: boolean;
  /** the member that it would replace; 0: none */
  reservedFor: number;
  /** an operator drained it: it is never activated */
  drained: boolean;
  failedActivations: number;
  /** why it is reserved: size, failover or drain */
  purpose: string;
  /** why it is not activated until it is approved; absent if it is trusted */
  untrusted?: string | undefined;
  verdict?: MachineVerdict | undefined;
  /** as in LadderMember */
  release?: string | undefined;
}

export function sizeStandbyEntry(m: StandbyEntry): number {
  let n = 0;
  if (m.registration !== '') n += 1 + sizeOfString(m.registration);
  if (m.name !== '') n += 1 + sizeOfString(m.name);
  for (const item of m.peerUrls) n += 1 + sizeOfString(item);
  for (const item of m.clientUrls) n += 1 + sizeOfString(item);
  if (m.zone !== '') n += 1 + sizeOfString(m.zone);
  if (m.standbyOnly) n += 2;
  if (m.minProtocol !== 0) n += 1 + sizeOfUint64(m.minProtocol);
  if (m.maxProtocol !== 0) n += 1 + sizeOfUint64(m.maxProtocol);
  if (m.connected) n += 2;
  if (m.silentMs !== 0) n += 1 + sizeOfUint64(m.silentMs);
  if (m.reserved) n += 2;
  if (m.reservedFor !== 0) n += 1 + sizeOfUint64(m.reservedFor);
  if (m.drained) n += 2;
  if (m.failedActivations !== 0) n += 1 + sizeOfUint64(m.failedActivations);
  if (m.purpose !== '') n += 1 + sizeOfString(m.purpose);
  if (m.untrusted !== undefined) n += 2 + sizeOfString(m.untrusted);
  if (m.verdict !== undefined) n += 2 + sizeOfLength(sizeMachineVerdict(m.verdict));
  if (m.release !== undefined) n += 2 + sizeOfString(m.release);
  return n;
}

export function writeStandbyEntry(m: StandbyEntry, w: WireWriter): void {
  if (m.registration !== '') {
    w.byte(10);
    w.string(m.registration);
  }
  if (m.name !== '') {
    w.byte(18);
    w.string(m.name);
  }
  for (const item of m.peerUrls) {
    w.byte(26);
    w.string(item);
  }
  for (const item of m.clientUrls) {
    w.byte(34);
    w.string(item);
  }
  if (m.zone !== '') {
    w.byte(42);
    w.string(m.zone);
  }
  if (m.standbyOnly) {
    w.byte(48);
    w.bool(m.standbyOnly);
  }
  if (m.minProtocol !== 0) {
    w.byte(56);
    w.uint64(m.minProtocol);
  }
  if (m.maxProtocol !== 0) {
    w.byte(64);
    w.uint64(m.maxProtocol);
  }
  if (m.connected) {
    w.byte(72);
    w.bool(m.connected);
  }
  if (m.silentMs !== 0) {
    w.byte(80);
    w.uint64(m.silentMs);
  }
  if (m.reserved) {
    w.byte(88);
    w.bool(m.reserved);
  }
  if (m.reservedFor !== 0) {
    w.byte(96);
    w.uint64(m.reservedFor);
  }
  if (m.drained) {
    w.byte(104);
    w.bool(m.drained);
  }
  if (m.failedActivations !== 0) {
    w.byte(112);
    w.uint64(m.failedActivations);
  }
  if (m.purpose !== '') {
    w.byte(122);
    w.string(m.purpose);
  }
  if (m.untrusted !== undefined) {
    w.varint32(130);
    w.string(m.untrusted);
  }
  if (m.verdict !== undefined) {
    w.varint32(162);
    w.varint32(sizeMachineVerdict(m.verdict));
    writeMachineVerdict(m.verdict, w);
  }
  if (m.release !== undefined) {
    w.varint32(170);
    w.string(m.release);
  }
}

export function readStandbyEntry(r: WireReader, end: number): StandbyEntry {
  let registration: string = '';
  let name: string = '';
  const peerUrls: string[] = [];
  const clientUrls: string[] = [];
  let zone: string = '';
  let standbyOnly: boolean = false;
  let minProtocol: number = 0;
  let maxProtocol: number = 0;
  let connected: boolean = false;
  let silentMs: number = 0;
  let reserved: boolean = false;
  let reservedFor: number = 0;
  let drained: boolean = false;
  let failedActivations: number = 0;
  let purpose: string = '';
  let untrusted: string | undefined = undefined;
  let verdict: MachineVerdict | undefined = undefined;
  let release: string | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        registration = r.string(end);
        break;
      case 18:
        name = r.string(end);
        break;
      case 26:
        peerUrls.push(r.string(end));
        break;
      case 34:
        clientUrls.push(r.string(end));
        break;
      case 42:
        zone = r.string(end);
        break;
      case 48:
        standbyOnly = r.bool(end);
        break;
      case 56:
        minProtocol = r.uint64(end);
        break;
      case 64:
        maxProtocol = r.uint64(end);
        break;
      case 72:
        connected = r.bool(end);
        break;
      case 80:
        silentMs = r.uint64(end);
        break;
      case 88:
        reserved = r.bool(end);
        break;
      case 96:
        reservedFor = r.uint64(end);
        break;
      case 104:
        drained = r.bool(end);
        break;
      case 112:
        failedActivations = r.uint64(end);
        break;
      case 122:
        purpose = r.string(end);
        break;
      case 130:
        untrusted = r.string(end);
        break;
      case 162:
        verdict = readMachineVerdict(r, r.nested(end));
        break;
      case 170:
        release = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.StandbyEntry', StandbyEntry.fields);
    }
  }

  return {
    registration,
    name,
    peerUrls,
    clientUrls,
    zone,
    standbyOnly,
    minProtocol,
    maxProtocol,
    connected,
    silentMs,
    reserved,
    reservedFor,
    drained,
    failedActivations,
    purpose,
    untrusted,
    verdict,
    release,
  };
}

export const StandbyEntry: MessageType<StandbyEntry> = {
  typeName: 'understudy.v1.StandbyEntry',
  fields: [
    /* @__PURE__ */ describeField(1, 'registration', 'string'),
    /* @__PURE__ */ describeField(2, 'name', 'string'),
    /* @__PURE__ */ describeField(3, 'peerURLs', 'string', { localName: 'peerUrls', repeated: true }),
    /* @__PURE__ */ describeField(4, 'clientURLs', 'string', { localName: 'clientUrls', repeated: true }),
    /* @__PURE__ */ describeField(5, 'zone', 'string'),
    /* @__PURE__ */ describeField(6, 'standby_only', 'bool'),
    /* @__PURE__ */ describeField(7, 'min_protocol', 'uint64'),
    /* @__PURE__ */ describeField(8, 'max_protocol', 'uint64'),
    /* @__PURE__ */ describeField(9, 'connected', 'bool'),
    /* @__PURE__ */ describeField(10, 'silent_ms', 'uint64'),
    /* @__PURE__ */ describeField(11, 'reserved', 'bool'),
    /* @__PURE__ */ describeField(12, 'reserved_for', 'uint64'),
    /* @__PURE__ */ describeField(13, 'drained', 'bool'),
    /* @__PURE__ */ describeField(14, 'failed_activations', 'uint64'),
    /* @__PURE__ */ describeField(15, 'purpose', 'string'),
    /* @__PURE__ */ describeField(16, 'untrusted', 'string', { oneof: '_untrusted' }),
    /* @__PURE__ */ describeField(20, 'verdict', 'message', { oneof: '_verdict', messageType: () => MachineVerdict }),
    /* @__PURE__ */ describeField(21, 'release', 'string', { oneof: '_release' }),
  ],
  create(init?: Partial<StandbyEntry>): StandbyEntry {
    return {
      registration: init?.registration ?? '',
      name: init?.name ?? '',
      peerUrls: init?.peerUrls ?? [],
      clientUrls: init?.clientUrls ?? [],
      zone: init?.zone ?? '',
      standbyOnly: init?.standbyOnly ?? false,
      minProtocol: init?.minProtocol ?? 0,
      maxProtocol: init?.maxProtocol ?? 0,
      connected: init?.connected ?? false,
      silentMs: init?.silentMs ?? 0,
      reserved: init?.reserved ?? false,
      reservedFor: init?.reservedFor ?? 0,
      drained: init?.drained ?? false,
      failedActivations: init?.failedActivations ?? 0,
      purpose: init?.purpose ?? '',
      untrusted: init?.untrusted,
      verdict: init?.verdict,
      release: init?.release,
    };
  },
  sizeOf: sizeStandbyEntry,
  encode(m: StandbyEntry): Uint8Array {
    const w = beginMessage(sizeStandbyEntry(m));
    writeStandbyEntry(m, w);
    return w.take();
  },
  write: writeStandbyEntry,
  encodeInto(m: StandbyEntry, w: WireWriter): void {
    w.reserve(sizeStandbyEntry(m));
    writeStandbyEntry(m, w);
  },
  decode(bytes: Uint8Array): StandbyEntry {
    const r = new WireReader(bytes);
    return readStandbyEntry(r, r.end);
  },
};

export interface StandbyApproveRequest {
  /** its name, its registration or one of its peer URLs; refused unless exactly one machine has it */
  standby: string;
}

export function sizeStandbyApproveRequest(m: StandbyApproveRequest): number {
  let n = 0;
  if (m.standby !== '') n += 1 + sizeOfString(m.standby);
  return n;
}

export function writeStandbyApproveRequest(m: StandbyApproveRequest, w: WireWriter): void {
  if (m.standby !== '') {
    w.byte(10);
    w.string(m.standby);
  }
}

export function readStandbyApproveRequest(r: WireReader, end: number): StandbyApproveRequest {
  let standby: string = '';

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        standby = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.StandbyApproveRequest', StandbyApproveRequest.fields);
    }
  }

  return { standby };
}

export const StandbyApproveRequest: MessageType<StandbyApproveRequest> = {
  typeName: 'understudy.v1.StandbyApproveRequest',
  fields: [/* @__PURE__ */ describeField(1, 'standby', 'string')],
  create(init?: Partial<StandbyApproveRequest>): StandbyApproveRequest {
    return { standby: init?.standby ?? '' };
  },
  sizeOf: sizeStandbyApproveRequest,
  encode(m: StandbyApproveRequest): Uint8Array {
    const w = beginMessage(sizeStandbyApproveRequest(m));
    writeStandbyApproveRequest(m, w);
    return w.take();
  },
  write: writeStandbyApproveRequest,
  encodeInto(m: StandbyApproveRequest, w: WireWriter): void {
    w.reserve(sizeStandbyApproveRequest(m));
    writeStandbyApproveRequest(m, w);
  },
  decode(bytes: Uint8Array): StandbyApproveRequest {
    const r = new WireReader(bytes);
    return readStandbyApproveRequest(r, r.end);
  },
};

export interface StandbyApproveResponse {
  header: ResponseHeader | undefined;
  standby: StandbyEntry | undefined;
  /** false: it was trusted already */
  changed: boolean;
}

export function sizeStandbyApproveResponse(m: StandbyApproveResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  if (m.standby !== undefined) n += 1 + sizeOfLength(sizeStandbyEntry(m.standby));
  if (m.changed) n += 2;
  return n;
}

export function writeStandbyApproveResponse(m: StandbyApproveResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  if (m.standby !== undefined) {
    w.byte(18);
    w.varint32(sizeStandbyEntry(m.standby));
    writeStandbyEntry(m.standby, w);
  }
  if (m.changed) {
    w.byte(24);
    w.bool(m.changed);
  }
}

export function readStandbyApproveResponse(r: WireReader, end: number): StandbyApproveResponse {
  let header: ResponseHeader | undefined = undefined;
  let standby: StandbyEntry | undefined = undefined;
  let changed: boolean = false;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 18:
        standby = readStandbyEntry(r, r.nested(end));
        break;
      case 24:
        changed = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.StandbyApproveResponse', StandbyApproveResponse.fields);
    }
  }

  return { header, standby, changed };
}

export const StandbyApproveResponse: MessageType<StandbyApproveResponse> = {
  typeName: 'understudy.v1.StandbyApproveResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'standby', 'message', { messageType: () => StandbyEntry }),
    /* @__PURE__ */ describeField(3, 'changed', 'bool'),
  ],
  create(init?: Partial<StandbyApproveResponse>): StandbyApproveResponse {
    return { header: init?.header, standby: init?.standby, changed: init?.changed ?? false };
  },
  sizeOf: sizeStandbyApproveResponse,
  encode(m: StandbyApproveResponse): Uint8Array {
    const w = beginMessage(sizeStandbyApproveResponse(m));
    writeStandbyApproveResponse(m, w);
    return w.take();
  },
  write: writeStandbyApproveResponse,
  encodeInto(m: StandbyApproveResponse, w: WireWriter): void {
    w.reserve(sizeStandbyApproveResponse(m));
    writeStandbyApproveResponse(m, w);
  },
  decode(bytes: Uint8Array): StandbyApproveResponse {
    const r = new WireReader(bytes);
    return readStandbyApproveResponse(r, r.end);
  },
};

export interface StandbyRemoveRequest {
  /** as in StandbyApproveRequest */
  standby: string;
}

export function sizeStandbyRemoveRequest(m: StandbyRemoveRequest): number {
  let n = 0;
  if (m.standby !== '') n += 1 + sizeOfString(m.standby);
  return n;
}

export function writeStandbyRemoveRequest(m: StandbyRemoveRequest, w: WireWriter): void {
  if (m.standby !== '') {
    w.byte(10);
    w.string(m.standby);
  }
}

export function readStandbyRemoveRequest(r: WireReader, end: number): StandbyRemoveRequest {
  let standby: string = '';

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        standby = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.StandbyRemoveRequest', StandbyRemoveRequest.fields);
    }
  }

  return { standby };
}

export const StandbyRemoveRequest: MessageType<StandbyRemoveRequest> = {
  typeName: 'understudy.v1.StandbyRemoveRequest',
  fields: [/* @__PURE__ */ describeField(1, 'standby', 'string')],
  create(init?: Partial<StandbyRemoveRequest>): StandbyRemoveRequest {
    return { standby: init?.standby ?? '' };
  },
  sizeOf: sizeStandbyRemoveRequest,
  encode(m: StandbyRemoveRequest): Uint8Array {
    const w = beginMessage(sizeStandbyRemoveRequest(m));
    writeStandbyRemoveRequest(m, w);
    return w.take();
  },
  write: writeStandbyRemoveRequest,
  encodeInto(m: StandbyRemoveRequest, w: WireWriter): void {
    w.reserve(sizeStandbyRemoveRequest(m));
    writeStandbyRemoveRequest(m, w);
  },
  decode(bytes: Uint8Array): StandbyRemoveRequest {
    const r = new WireReader(bytes);
    return readStandbyRemoveRequest(r, r.end);
  },
};

export interface StandbyRemoveResponse {
  header: ResponseHeader | undefined;
  /** as it was before */
  standby: StandbyEntry | undefined;
}

export function sizeStandbyRemoveResponse(m: StandbyRemoveResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  if (m.standby !== undefined) n += 1 + sizeOfLength(sizeStandbyEntry(m.standby));
  return n;
}

export function writeStandbyRemoveResponse(m: StandbyRemoveResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  if (m.standby !== undefined) {
    w.byte(18);
    w.varint32(sizeStandbyEntry(m.standby));
    writeStandbyEntry(m.standby, w);
  }
}

export function readStandbyRemoveResponse(r: WireReader, end: number): StandbyRemoveResponse {
  let header: ResponseHeader | undefined = undefined;
  let standby: StandbyEntry | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 18:
        standby = readStandbyEntry(r, r.nested(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.StandbyRemoveResponse', StandbyRemoveResponse.fields);
    }
  }

  return { header, standby };
}

export const StandbyRemoveResponse: MessageType<StandbyRemoveResponse> = {
  typeName: 'understudy.v1.StandbyRemoveResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'standby', 'message', { messageType: () => StandbyEntry }),
  ],
  create(init?: Partial<StandbyRemoveResponse>): StandbyRemoveResponse {
    return { header: init?.header, standby: init?.standby };
  },
  sizeOf: sizeStandbyRemoveResponse,
  encode(m: StandbyRemoveResponse): Uint8Array {
    const w = beginMessage(sizeStandbyRemoveResponse(m));
    writeStandbyRemoveResponse(m, w);
    return w.take();
  },
  write: writeStandbyRemoveResponse,
  encodeInto(m: StandbyRemoveResponse, w: WireWriter): void {
    w.reserve(sizeStandbyRemoveResponse(m));
    writeStandbyRemoveResponse(m, w);
  },
  decode(bytes: Uint8Array): StandbyRemoveResponse {
    const r = new WireReader(bytes);
    return readStandbyRemoveResponse(r, r.end);
  },
};

export type LocateRequest = Record<never, never>;

export function sizeLocateRequest(_m: LocateRequest): number {
  return 0;
}

export function writeLocateRequest(_m: LocateRequest, _w: WireWriter): void {}

export function readLocateRequest(r: WireReader, end: number): LocateRequest {
  while (r.pos < end) {
    const tag = r.tag(end);
    r.unexpected(tag, end, 'understudy.v1.LocateRequest', LocateRequest.fields);
  }

  return {};
}

export const LocateRequest: MessageType<LocateRequest> = {
  typeName: 'understudy.v1.LocateRequest',
  fields: [],
  create(): LocateRequest {
    return {};
  },
  sizeOf: sizeLocateRequest,
  encode(m: LocateRequest): Uint8Array {
    const w = beginMessage(sizeLocateRequest(m));
    writeLocateRequest(m, w);
    return w.take();
  },
  write: writeLocateRequest,
  encodeInto(m: LocateRequest, w: WireWriter): void {
    w.reserve(sizeLocateRequest(m));
    writeLocateRequest(m, w);
  },
  decode(bytes: Uint8Array): LocateRequest {
    const r = new WireReader(bytes);
    return readLocateRequest(r, r.end);
  },
};

export interface LocateResponse {
  /** of all members */
  peerUrls: string[];
}

export function sizeLocateResponse(m: LocateResponse): number {
  let n = 0;
  for (const item of m.peerUrls) n += 1 + sizeOfString(item);
  return n;
}

export function writeLocateResponse(m: LocateResponse, w: WireWriter): void {
  for (const item of m.peerUrls) {
    w.byte(10);
    w.string(item);
  }
}

export function readLocateResponse(r: WireReader, end: number): LocateResponse {
  const peerUrls: string[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        peerUrls.push(r.string(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.LocateResponse', LocateResponse.fields);
    }
  }

  return { peerUrls };
}

export const LocateResponse: MessageType<LocateResponse> = {
  typeName: 'understudy.v1.LocateResponse',
  fields: [/* @__PURE__ */ describeField(1, 'peerURLs', 'string', { localName: 'peerUrls', repeated: true })],
  create(init?: Partial<LocateResponse>): LocateResponse {
    return { peerUrls: init?.peerUrls ?? [] };
  },
  sizeOf: sizeLocateResponse,
  encode(m: LocateResponse): Uint8Array {
    const w = beginMessage(sizeLocateResponse(m));
    writeLocateResponse(m, w);
    return w.take();
  },
  write: writeLocateResponse,
  encodeInto(m: LocateResponse, w: WireWriter): void {
    w.reserve(sizeLocateResponse(m));
    writeLocateResponse(m, w);
  },
  decode(bytes: Uint8Array): LocateResponse {
    const r = new WireReader(bytes);
    return readLocateResponse(r, r.end);
  },
};

export interface StandbyReport {
  /** random, chosen once by the machine and kept */
  registration: string;
  name: string;
  peerUrls: string[];
  clientUrls: string[];
  zone: string;
  standbyOnly: boolean;
  minProtocol: number;
  maxProtocol: number;
  /** the machine's cluster; 0: not known yet */
  clusterId: number;
  /** it leaves for good: delete its registration */
  leaving: boolean;
  /** the newest configuration that it knows */
  configIndex: number;
  /** HMAC of the challenge by the cluster's secret; empty: it asks for a challenge */
  proof?: Uint8Array | undefined;
  /** it does not register: any member keeps the stream, and names each new leader */
  watch?: boolean | undefined;
  /** like `proof`, for each further secret that it has, concatenated */
  moreProofs?: Uint8Array | undefined;
  /** data that it has set aside, and that the cluster may lack; separated by spaces */
  keptFolders?: string | undefined;
  /** the size of those folders */
  keptBytes?: number | undefined;
  /** absent from 0.1.0 */
  release?: string | undefined;
  /** a MachineSecurity */
  hostReport?: Uint8Array | undefined;
}

export function sizeStandbyReport(m: StandbyReport): number {
  let n = 0;
  if (m.registration !== '') n += 1 + sizeOfString(m.registration);
  if (m.name !== '') n += 1 + sizeOfString(m.name);
  for (const item of m.peerUrls) n += 1 + sizeOfString(item);
  for (const item of m.clientUrls) n += 1 + sizeOfString(item);
  if (m.zone !== '') n += 1 + sizeOfString(m.zone);
  if (m.standbyOnly) n += 2;
  if (m.minProtocol !== 0) n += 1 + sizeOfUint64(m.minProtocol);
  if (m.maxProtocol !== 0) n += 1 + sizeOfUint64(m.maxProtocol);
  if (m.clusterId !== 0) n += 1 + sizeOfUint64(m.clusterId);
  if (m.leaving) n += 2;
  if (m.configIndex !== 0) n += 1 + sizeOfUint64(m.configIndex);
  if (m.proof !== undefined) n += 1 + sizeOfLength(m.proof.length);
  if (m.watch !== undefined) n += 2;
  if (m.moreProofs !== undefined) n += 1 + sizeOfLength(m.moreProofs.length);
  if (m.keptFolders !== undefined) n += 2 + sizeOfString(m.keptFolders);
  if (m.keptBytes !== undefined) n += 2 + sizeOfUint64(m.keptBytes);
  if (m.release !== undefined) n += 2 + sizeOfString(m.release);
  if (m.hostReport !== undefined) n += 2 + sizeOfLength(m.hostReport.length);
  return n;
}

export function writeStandbyReport(m: StandbyReport, w: WireWriter): void {
  if (m.registration !== '') {
    w.byte(10);
    w.string(m.registration);
  }
  if (m.name !== '') {
    w.byte(18);
    w.string(m.name);
  }
  for (const item of m.peerUrls) {
    w.byte(26);
    w.string(item);
  }
  for (const item of m.clientUrls) {
    w.byte(34);
    w.string(item);
  }
  if (m.zone !== '') {
    w.byte(42);
    w.string(m.zone);
  }
  if (m.standbyOnly) {
    w.byte(48);
    w.bool(m.standbyOnly);
  }
  if (m.minProtocol !== 0) {
    w.byte(56);
    w.uint64(m.minProtocol);
  }
  if (m.maxProtocol !== 0) {
    w.byte(64);
    w.uint64(m.maxProtocol);
  }
  if (m.clusterId !== 0) {
    w.byte(72);
    w.uint64(m.clusterId);
  }
  if (m.leaving) {
    w.byte(80);
    w.bool(m.leaving);
  }
  if (m.configIndex !== 0) {
    w.byte(88);
    w.uint64(m.configIndex);
  }
  if (m.proof !== undefined) {
    w.byte(98);
    w.bytes(m.proof);
  }
  if (m.watch !== undefined) {
    w.byte(104);
    w.bool(m.watch);
  }
  if (m.moreProofs !== undefined) {
    w.byte(122);
    w.bytes(m.moreProofs);
  }
  if (m.keptFolders !== undefined) {
    w.varint32(130);
    w.string(m.keptFolders);
  }
  if (m.keptBytes !== undefined) {
    w.varint32(136);
    w.uint64(m.keptBytes);
  }
  if (m.release !== undefined) {
    w.varint32(146);
    w.string(m.release);
  }
  if (m.hostReport !== undefined) {
    w.varint32(322);
    w.bytes(m.hostReport);
  }
}

export function readStandbyReport(r: WireReader, end: number): StandbyReport {
  let registration: string = '';
  let name: string = '';
  const peerUrls: string[] = [];
  const clientUrls: string[] = [];
  let zone: string = '';
  let standbyOnly: boolean = false;
  let minProtocol: number = 0;
  let maxProtocol: number = 0;
  let clusterId: number = 0;
  let leaving: boolean = false;
  let configIndex: number = 0;
  let proof: Uint8Array | undefined = undefined;
  let watch: boolean | undefined = undefined;
  let moreProofs: Uint8Array | undefined = undefined;
  let keptFolders: string | undefined = undefined;
  let keptBytes: number | undefined = undefined;
  let release: string | undefined = undefined;
  let hostReport: Uint8Array | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        registration = r.string(end);
        break;
      case 18:
        name = r.string(end);
        break;
      case 26:
        peerUrls.push(r.string(end));
        break;
      case 34:
        clientUrls.push(r.string(end));
        break;
      case 42:
        zone = r.string(end);
        break;
      case 48:
        standbyOnly = r.bool(end);
        break;
      case 56:
        minProtocol = r.uint64(end);
        break;
      case 64:
        maxProtocol = r.uint64(end);
        break;
      case 72:
        clusterId = r.uint64(end);
        break;
      case 80:
        leaving = r.bool(end);
        break;
      case 88:
        configIndex = r.uint64(end);
        break;
      case 98:
        proof = r.bytes(end);
        break;
      case 104:
        watch = r.bool(end);
        break;
      case 122:
        moreProofs = r.bytes(end);
        break;
      case 130:
        keptFolders = r.string(end);
        break;
      case 136:
        keptBytes = r.uint64(end);
        break;
      case 146:
        release = r.string(end);
        break;
      case 322:
        hostReport = r.bytes(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.StandbyReport', StandbyReport.fields);
    }
  }

  return {
    registration,
    name,
    peerUrls,
    clientUrls,
    zone,
    standbyOnly,
    minProtocol,
    maxProtocol,
    clusterId,
    leaving,
    configIndex,
    proof,
    watch,
    moreProofs,
    keptFolders,
    keptBytes,
    release,
    hostReport,
  };
}

export const StandbyReport: MessageType<StandbyReport> = {
  typeName: 'understudy.v1.StandbyReport',
  fields: [
    /* @__PURE__ */ describeField(1, 'registration', 'string'),
    /* @__PURE__ */ describeField(2, 'name', 'string'),
    /* @__PURE__ */ describeField(3, 'peerURLs', 'string', { localName: 'peerUrls', repeated: true }),
    /* @__PURE__ */ describeField(4, 'clientURLs', 'string', { localName: 'clientUrls', repeated: true }),
    /* @__PURE__ */ describeField(5, 'zone', 'string'),
    /* @__PURE__ */ describeField(6, 'standby_only', 'bool'),
    /* @__PURE__ */ describeField(7, 'min_protocol', 'uint64'),
    /* @__PURE__ */ describeField(8, 'max_protocol', 'uint64'),
    /* @__PURE__ */ describeField(9, 'cluster_ID', 'uint64', { localName: 'clusterId' }),
    /* @__PURE__ */ describeField(10, 'leaving', 'bool'),
    /* @__PURE__ */ describeField(11, 'config_index', 'uint64'),
    /* @__PURE__ */ describeField(12, 'proof', 'bytes', { oneof: '_proof' }),
    /* @__PURE__ */ describeField(13, 'watch', 'bool', { oneof: '_watch' }),
    /* @__PURE__ */ describeField(15, 'more_proofs', 'bytes', { oneof: '_more_proofs' }),
    /* @__PURE__ */ describeField(16, 'kept_folders', 'string', { oneof: '_kept_folders' }),
    /* @__PURE__ */ describeField(17, 'kept_bytes', 'uint64', { oneof: '_kept_bytes' }),
    /* @__PURE__ */ describeField(18, 'release', 'string', { oneof: '_release' }),
    /* @__PURE__ */ describeField(40, 'host_report', 'bytes', { oneof: '_host_report' }),
  ],
  create(init?: Partial<StandbyReport>): StandbyReport {
    return {
      registration: init?.registration ?? '',
      name: init?.name ?? '',
      peerUrls: init?.peerUrls ?? [],
      clientUrls: init?.clientUrls ?? [],
      zone: init?.zone ?? '',
      standbyOnly: init?.standbyOnly ?? false,
      minProtocol: init?.minProtocol ?? 0,
      maxProtocol: init?.maxProtocol ?? 0,
      clusterId: init?.clusterId ?? 0,
      leaving: init?.leaving ?? false,
      configIndex: init?.configIndex ?? 0,
      proof: init?.proof,
      watch: init?.watch,
      moreProofs: init?.moreProofs,
      keptFolders: init?.keptFolders,
      keptBytes: init?.keptBytes,
      release: init?.release,
      hostReport: init?.hostReport,
    };
  },
  sizeOf: sizeStandbyReport,
  encode(m: StandbyReport): Uint8Array {
    const w = beginMessage(sizeStandbyReport(m));
    writeStandbyReport(m, w);
    return w.take();
  },
  write: writeStandbyReport,
  encodeInto(m: StandbyReport, w: WireWriter): void {
    w.reserve(sizeStandbyReport(m));
    writeStandbyReport(m, w);
  },
  decode(bytes: Uint8Array): StandbyReport {
    const r = new WireReader(bytes);
    return readStandbyReport(r, r.end);
  },
};

export interface StandbyInstruction {
  header: ResponseHeader | undefined;
  clusterId: number;
  members: Member[];
  /** 0: none is known */
  leader: number;
  policy: StandbyPolicy | undefined;
  /** report again after so long */
  nextCheckMs: number;
  /** may be activated any moment */
  reserved: boolean;
  activation: StandbyActivation | undefined;
  removal: StandbyRemoval | undefined;
  /** of `members` */
  configIndex: number;
  /** nothing is registered yet: report again at once, with the proof */
  challenge?: Uint8Array | undefined;
  /** why the standby is not activated until it is approved */
  untrusted?: string | undefined;
  /** why it could not vote, for its log; empty: it could; absent: unknown */
  unfit?: string | undefined;
}

export function sizeStandbyInstruction(m: StandbyInstruction): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  if (m.clusterId !== 0) n += 1 + sizeOfUint64(m.clusterId);
  for (const item of m.members) n += 1 + sizeOfLength(sizeMember(item));
  if (m.leader !== 0) n += 1 + sizeOfUint64(m.leader);
  if (m.policy !== undefined) n += 1 + sizeOfLength(sizeStandbyPolicy(m.policy));
  if (m.nextCheckMs !== 0) n += 1 + sizeOfUint64(m.nextCheckMs);
  if (m.reserved) n += 2;
  if (m.activation !== undefined) n += 1 + sizeOfLength(sizeStandbyActivation(m.activation));
  if (m.removal !== undefined) n += 1 + sizeOfLength(sizeStandbyRemoval(m.removal));
  if (m.configIndex !== 0) n += 1 + sizeOfUint64(m.configIndex);
  if (m.challenge !== undefined) n += 1 + sizeOfLength(m.challenge.length);
  if (m.untrusted !== undefined) n += 1 + sizeOfString(m.untrusted);
  if (m.unfit !== undefined) n += 1 + sizeOfString(m.unfit);
  return n;
}

export function writeStandbyInstruction(m: StandbyInstruction, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  if (m.clusterId !== 0) {
    w.byte(16);
    w.uint64(m.clusterId);
  }
  for (const item of m.members) {
    w.byte(26);
    w.varint32(sizeMember(item));
    writeMember(item, w);
  }
  if (m.leader !== 0) {
    w.byte(32);
    w.uint64(m.leader);
  }
  if (m.policy !== undefined) {
    w.byte(42);
    w.varint32(sizeStandbyPolicy(m.policy));
    writeStandbyPolicy(m.policy, w);
  }
  if (m.nextCheckMs !== 0) {
    w.byte(48);
    w.uint64(m.nextCheckMs);
  }
  if (m.reserved) {
    w.byte(56);
    w.bool(m.reserved);
  }
  if (m.activation !== undefined) {
    w.byte(66);
    w.varint32(sizeStandbyActivation(m.activation));
    writeStandbyActivation(m.activation, w);
  }
  if (m.removal !== undefined) {
    w.byte(74);
    w.varint32(sizeStandbyRemoval(m.removal));
    writeStandbyRemoval(m.removal, w);
  }
  if (m.configIndex !== 0) {
    w.byte(80);
    w.uint64(m.configIndex);
  }
  if (m.challenge !== undefined) {
    w.byte(90);
    w.bytes(m.challenge);
  }
  if (m.untrusted !== undefined) {
    w.byte(98);
    w.string(m.untrusted);
  }
  if (m.unfit !== undefined) {
    w.byte(106);
    w.string(m.unfit);
  }
}

export function readStandbyInstruction(r: WireReader, end: number): StandbyInstruction {
  let header: ResponseHeader | undefined = undefined;
  let clusterId: number = 0;
  const members: Member[] = [];
  let leader: number = 0;
  let policy: StandbyPolicy | undefined = undefined;
  let nextCheckMs: number = 0;
  let reserved: boolean = false;
  let activation: StandbyActivation | undefined = undefined;
  let removal: StandbyRemoval | undefined = undefined;
  let configIndex: number = 0;
  let challenge: Uint8Array | undefined = undefined;
  let untrusted: string | undefined = undefined;
  let unfit: string | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 16:
        clusterId = r.uint64(end);
        break;
      case 26:
        members.push(readMember(r, r.nested(end)));
        break;
      case 32:
        leader = r.uint64(end);
        break;
      case 42:
        policy = readStandbyPolicy(r, r.nested(end));
        break;
      case 48:
        nextCheckMs = r.uint64(end);
        break;
      case 56:
        reserved = r.bool(end);
        break;
      case 66:
        activation = readStandbyActivation(r, r.nested(end));
        break;
      case 74:
        removal = readStandbyRemoval(r, r.nested(end));
        break;
      case 80:
        configIndex = r.uint64(end);
        break;
      case 90:
        challenge = r.bytes(end);
        break;
      case 98:
        untrusted = r.string(end);
        break;
      case 106:
        unfit = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.StandbyInstruction', StandbyInstruction.fields);
    }
  }

  return {
    header,
    clusterId,
    members,
    leader,
    policy,
    nextCheckMs,
    reserved,
    activation,
    removal,
    configIndex,
    challenge,
    untrusted,
    unfit,
  };
}

export const StandbyInstruction: MessageType<StandbyInstruction> = {
  typeName: 'understudy.v1.StandbyInstruction',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'cluster_ID', 'uint64', { localName: 'clusterId' }),
    /* @__PURE__ */ describeField(3, 'members', 'message', { repeated: true, messageType: () => Member }),
    /* @__PURE__ */ describeField(4, 'leader', 'uint64'),
    /* @__PURE__ */ describeField(5, 'policy', 'message', { messageType: () => StandbyPolicy }),
    /* @__PURE__ */ describeField(6, 'next_check_ms', 'uint64'),
    /* @__PURE__ */ describeField(7, 'reserved', 'bool'),
    /* @__PURE__ */ describeField(8, 'activation', 'message', { messageType: () => StandbyActivation }),
    /* @__PURE__ */ describeField(9, 'removal', 'message', { messageType: () => StandbyRemoval }),
    /* @__PURE__ */ describeField(10, 'config_index', 'uint64'),
    /* @__PURE__ */ describeField(11, 'challenge', 'bytes', { oneof: '_challenge' }),
    /* @__PURE__ */ describeField(12, 'untrusted', 'string', { oneof: '_untrusted' }),
    /* @__PURE__ */ describeField(13, 'unfit', 'string', { oneof: '_unfit' }),
  ],
  create(init?: Partial<StandbyInstruction>): StandbyInstruction {
    return {
      header: init?.header,
      clusterId: init?.clusterId ?? 0,
      members: init?.members ?? [],
      leader: init?.leader ?? 0,
      policy: init?.policy,
      nextCheckMs: init?.nextCheckMs ?? 0,
      reserved: init?.reserved ?? false,
      activation: init?.activation,
      removal: init?.removal,
      configIndex: init?.configIndex ?? 0,
      challenge: init?.challenge,
      untrusted: init?.untrusted,
      unfit: init?.unfit,
    };
  },
  sizeOf: sizeStandbyInstruction,
  encode(m: StandbyInstruction): Uint8Array {
    const w = beginMessage(sizeStandbyInstruction(m));
    writeStandbyInstruction(m, w);
    return w.take();
  },
  write: writeStandbyInstruction,
  encodeInto(m: StandbyInstruction, w: WireWriter): void {
    w.reserve(sizeStandbyInstruction(m));
    writeStandbyInstruction(m, w);
  },
  decode(bytes: Uint8Array): StandbyInstruction {
    const r = new WireReader(bytes);
    return readStandbyInstruction(r, r.end);
  },
};

/** The settings that a standby needs if it loses the leader. */
export interface StandbyPolicy {
  /** 0: auto */
  activeSize: number;
  syncIntervalMs: number;
  removeDelayMs: number;
}

export function sizeStandbyPolicy(m: StandbyPolicy): number {
  let n = 0;
  if (m.activeSize !== 0) n += 1 + sizeOfUint64(m.activeSize);
  if (m.syncIntervalMs !== 0) n += 1 + sizeOfUint64(m.syncIntervalMs);
  if (m.removeDelayMs !== 0) n += 1 + sizeOfUint64(m.removeDelayMs);
  return n;
}

export function writeStandbyPolicy(m: StandbyPolicy, w: WireWriter): void {
  if (m.activeSize !== 0) {
    w.byte(8);
    w.uint64(m.activeSize);
  }
  if (m.syncIntervalMs !== 0) {
    w.byte(16);
    w.uint64(m.syncIntervalMs);
  }
  if (m.removeDelayMs !== 0) {
    w.byte(24);
    w.uint64(m.removeDelayMs);
  }
}

export function readStandbyPolicy(r: WireReader, end: number): StandbyPolicy {
  let activeSize: number = 0;
  let syncIntervalMs: number = 0;
  let removeDelayMs: number = 0;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        activeSize = r.uint64(end);
        break;
      case 16:
        syncIntervalMs = r.uint64(end);
        break;
      case 24:
        removeDelayMs = r.uint64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.StandbyPolicy', StandbyPolicy.fields);
    }
  }

  return { activeSize, syncIntervalMs, removeDelayMs };
}

export const StandbyPolicy: MessageType<StandbyPolicy> = {
  typeName: 'understudy.v1.StandbyPolicy',
  fields: [
    /* @__PURE__ */ describeField(1, 'active_size', 'uint64'),
    /* @__PURE__ */ describeField(2, 'sync_interval_ms', 'uint64'),
    /* @__PURE__ */ describeField(3, 'remove_delay_ms', 'uint64'),
  ],
  create(init?: Partial<StandbyPolicy>): StandbyPolicy {
    return {
      activeSize: init?.activeSize ?? 0,
      syncIntervalMs: init?.syncIntervalMs ?? 0,
      removeDelayMs: init?.removeDelayMs ?? 0,
    };
  },
  sizeOf: sizeStandbyPolicy,
  encode(m: StandbyPolicy): Uint8Array {
    const w = beginMessage(sizeStandbyPolicy(m));
    writeStandbyPolicy(m, w);
    return w.take();
  },
  write: writeStandbyPolicy,
  encodeInto(m: StandbyPolicy, w: WireWriter): void {
    w.reserve(sizeStandbyPolicy(m));
    writeStandbyPolicy(m, w);
  },
  decode(bytes: Uint8Array): StandbyPolicy {
    const r = new WireReader(bytes);
    return readStandbyPolicy(r, r.end);
  },
};

/** The machine is a learner of the cluster now; the change is committed. */
export interface StandbyActivation {
  memberId: number;
  /** proves to the cluster's members that the right machine starts under this id */
  token: string;
  configIndex: number;
}

export function sizeStandbyActivation(m: StandbyActivation): number {
  let n = 0;
  if (m.memberId !== 0) n += 1 + sizeOfUint64(m.memberId);
  if (m.token !== '') n += 1 + sizeOfString(m.token);
  if (m.configIndex !== 0) n += 1 + sizeOfUint64(m.configIndex);
  return n;
}

export function writeStandbyActivation(m: StandbyActivation, w: WireWriter): void {
  if (m.memberId !== 0) {
    w.byte(8);
    w.uint64(m.memberId);
  }
  if (m.token !== '') {
    w.byte(18);
    w.string(m.token);
  }
  if (m.configIndex !== 0) {
    w.byte(24);
    w.uint64(m.configIndex);
  }
}

export function readStandbyActivation(r: WireReader, end: number): StandbyActivation {
  let memberId: number = 0;
  let token: string = '';
  let configIndex: number = 0;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        memberId = r.uint64(end);
        break;
      case 18:
        token = r.string(end);
        break;
      case 24:
        configIndex = r.uint64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.StandbyActivation', StandbyActivation.fields);
    }
  }

  return { memberId, token, configIndex };
}

export const StandbyActivation: MessageType<StandbyActivation> = {
  typeName: 'understudy.v1.StandbyActivation',
  fields: [
    /* @__PURE__ */ describeField(1, 'member_ID', 'uint64', { localName: 'memberId' }),
    /* @__PURE__ */ describeField(2, 'token', 'string'),
    /* @__PURE__ */ describeField(3, 'config_index', 'uint64'),
  ],
  create(init?: Partial<StandbyActivation>): StandbyActivation {
    return { memberId: init?.memberId ?? 0, token: init?.token ?? '', configIndex: init?.configIndex ?? 0 };
  },
  sizeOf: sizeStandbyActivation,
  encode(m: StandbyActivation): Uint8Array {
    const w = beginMessage(sizeStandbyActivation(m));
    writeStandbyActivation(m, w);
    return w.take();
  },
  write: writeStandbyActivation,
  encodeInto(m: StandbyActivation, w: WireWriter): void {
    w.reserve(sizeStandbyActivation(m));
    writeStandbyActivation(m, w);
  },
  decode(bytes: Uint8Array): StandbyActivation {
    const r = new WireReader(bytes);
    return readStandbyActivation(r, r.end);
  },
};

/** The machine is no longer registered. */
export interface StandbyRemoval {
  /** expired, refused, left, or duplicate: the machine needs a new registration */
  reason: string;
  text: string;
}

export function sizeStandbyRemoval(m: StandbyRemoval): number {
  let n = 0;
  if (m.reason !== '') n += 1 + sizeOfString(m.reason);
  if (m.text !== '') n += 1 + sizeOfString(m.text);
  return n;
}

export function writeStandbyRemoval(m: StandbyRemoval, w: WireWriter): void {
  if (m.reason !== '') {
    w.byte(10);
    w.string(m.reason);
  }
  if (m.text !== '') {
    w.byte(18);
    w.string(m.text);
  }
}

export function readStandbyRemoval(r: WireReader, end: number): StandbyRemoval {
  let reason: string = '';
  let text: string = '';

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        reason = r.string(end);
        break;
      case 18:
        text = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.StandbyRemoval', StandbyRemoval.fields);
    }
  }

  return { reason, text };
}

export const StandbyRemoval: MessageType<StandbyRemoval> = {
  typeName: 'understudy.v1.StandbyRemoval',
  fields: [/* @__PURE__ */ describeField(1, 'reason', 'string'), /* @__PURE__ */ describeField(2, 'text', 'string')],
  create(init?: Partial<StandbyRemoval>): StandbyRemoval {
    return { reason: init?.reason ?? '', text: init?.text ?? '' };
  },
  sizeOf: sizeStandbyRemoval,
  encode(m: StandbyRemoval): Uint8Array {
    const w = beginMessage(sizeStandbyRemoval(m));
    writeStandbyRemoval(m, w);
    return w.take();
  },
  write: writeStandbyRemoval,
  encodeInto(m: StandbyRemoval, w: WireWriter): void {
    w.reserve(sizeStandbyRemoval(m));
    writeStandbyRemoval(m, w);
  },
  decode(bytes: Uint8Array): StandbyRemoval {
    const r = new WireReader(bytes);
    return readStandbyRemoval(r, r.end);
  },
};

export interface LeaveRequest {
  id: number;
  /** then the member stays; it waits for a successor for half of it. 0: a minute; at most a day */
  timeoutMs: number;
  /** its machine stops in any case: voters that are down are removed if the quorum depends on it */
  stops: boolean;
  /** For a repeated call: it only asks about the request in force, so that it does not renew one that was withdrawn. */
  onlyAsks?: boolean | undefined;
}

export function sizeLeaveRequest(m: LeaveRequest): number {
  let n = 0;
  if (m.id !== 0) n += 1 + sizeOfUint64(m.id);
  if (m.timeoutMs !== 0) n += 1 + sizeOfUint64(m.timeoutMs);
  if (m.stops) n += 2;
  if (m.onlyAsks !== undefined) n += 2;
  return n;
}

export function writeLeaveRequest(m: LeaveRequest, w: WireWriter): void {
  if (m.id !== 0) {
    w.byte(8);
    w.uint64(m.id);
  }
  if (m.timeoutMs !== 0) {
    w.byte(16);
    w.uint64(m.timeoutMs);
  }
  if (m.stops) {
    w.byte(24);
    w.bool(m.stops);
  }
  if (m.onlyAsks !== undefined) {
    w.byte(32);
    w.bool(m.onlyAsks);
  }
}

export function readLeaveRequest(r: WireReader, end: number): LeaveRequest {
  let id: number = 0;
  let timeoutMs: number = 0;
  let stops: boolean = false;
  let onlyAsks: boolean | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        id = r.uint64(end);
        break;
      case 16:
        timeoutMs = r.uint64(end);
        break;
      case 24:
        stops = r.bool(end);
        break;
      case 32:
        onlyAsks = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.LeaveRequest', LeaveRequest.fields);
    }
  }

  return { id, timeoutMs, stops, onlyAsks };
}

export const LeaveRequest: MessageType<LeaveRequest> = {
  typeName: 'understudy.v1.LeaveRequest',
  fields: [
    /* @__PURE__ */ describeField(1, 'ID', 'uint64', { localName: 'id' }),
    /* @__PURE__ */ describeField(2, 'timeout_ms', 'uint64'),
    /* @__PURE__ */ describeField(3, 'stops', 'bool'),
    /* @__PURE__ */ describeField(4, 'only_asks', 'bool', { oneof: '_only_asks' }),
  ],
  create(init?: Partial<LeaveRequest>): LeaveRequest {
    return {
      id: init?.id ?? 0,
      timeoutMs: init?.timeoutMs ?? 0,
      stops: init?.stops ?? false,
      onlyAsks: init?.onlyAsks,
    };
  },
  sizeOf: sizeLeaveRequest,
  encode(m: LeaveRequest): Uint8Array {
    const w = beginMessage(sizeLeaveRequest(m));
    writeLeaveRequest(m, w);
    return w.take();
  },
  write: writeLeaveRequest,
  encodeInto(m: LeaveRequest, w: WireWriter): void {
    w.reserve(sizeLeaveRequest(m));
    writeLeaveRequest(m, w);
  },
  decode(bytes: Uint8Array): LeaveRequest {
    const r = new WireReader(bytes);
    return readLeaveRequest(r, r.end);
  },
};

export interface LeaveResponse {
  header: ResponseHeader | undefined;
  left: boolean;
  /** why it has not left yet, in words */
  waitsFor: string;
  /** With `only_asks`: no request is in force, so the member stays. */
  stays?: boolean | undefined;
}

export function sizeLeaveResponse(m: LeaveResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  if (m.left) n += 2;
  if (m.waitsFor !== '') n += 1 + sizeOfString(m.waitsFor);
  if (m.stays !== undefined) n += 2;
  return n;
}

export function writeLeaveResponse(m: LeaveResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  if (m.left) {
    w.byte(16);
    w.bool(m.left);
  }
  if (m.waitsFor !== '') {
    w.byte(26);
    w.string(m.waitsFor);
  }
  if (m.stays !== undefined) {
    w.byte(32);
    w.bool(m.stays);
  }
}

export function readLeaveResponse(r: WireReader, end: number): LeaveResponse {
  let header: ResponseHeader | undefined = undefined;
  let left: boolean = false;
  let waitsFor: string = '';
  let stays: boolean | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 16:
        left = r.bool(end);
        break;
      case 26:
        waitsFor = r.string(end);
        break;
      case 32:
        stays = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.LeaveResponse', LeaveResponse.fields);
    }
  }

  return { header, left, waitsFor, stays };
}

export const LeaveResponse: MessageType<LeaveResponse> = {
  typeName: 'understudy.v1.LeaveResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'left', 'bool'),
    /* @__PURE__ */ describeField(3, 'waits_for', 'string'),
    /* @__PURE__ */ describeField(4, 'stays', 'bool', { oneof: '_stays' }),
  ],
  create(init?: Partial<LeaveResponse>): LeaveResponse {
    return { header: init?.header, left: init?.left ?? false, waitsFor: init?.waitsFor ?? '', stays: init?.stays };
  },
  sizeOf: sizeLeaveResponse,
  encode(m: LeaveResponse): Uint8Array {
    const w = beginMessage(sizeLeaveResponse(m));
    writeLeaveResponse(m, w);
    return w.take();
  },
  write: writeLeaveResponse,
  encodeInto(m: LeaveResponse, w: WireWriter): void {
    w.reserve(sizeLeaveResponse(m));
    writeLeaveResponse(m, w);
  },
  decode(bytes: Uint8Array): LeaveResponse {
    const r = new WireReader(bytes);
    return readLeaveResponse(r, r.end);
  },
};

export interface CancelLeaveRequest {
  id: number;
}

export function sizeCancelLeaveRequest(m: CancelLeaveRequest): number {
  let n = 0;
  if (m.id !== 0) n += 1 + sizeOfUint64(m.id);
  return n;
}

export function writeCancelLeaveRequest(m: CancelLeaveRequest, w: WireWriter): void {
  if (m.id !== 0) {
    w.byte(8);
    w.uint64(m.id);
  }
}

export function readCancelLeaveRequest(r: WireReader, end: number): CancelLeaveRequest {
  let id: number = 0;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        id = r.uint64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.CancelLeaveRequest', CancelLeaveRequest.fields);
    }
  }

  return { id };
}

export const CancelLeaveRequest: MessageType<CancelLeaveRequest> = {
  typeName: 'understudy.v1.CancelLeaveRequest',
  fields: [/* @__PURE__ */ describeField(1, 'ID', 'uint64', { localName: 'id' })],
  create(init?: Partial<CancelLeaveRequest>): CancelLeaveRequest {
    return { id: init?.id ?? 0 };
  },
  sizeOf: sizeCancelLeaveRequest,
  encode(m: CancelLeaveRequest): Uint8Array {
    const w = beginMessage(sizeCancelLeaveRequest(m));
    writeCancelLeaveRequest(m, w);
    return w.take();
  },
  write: writeCancelLeaveRequest,
  encodeInto(m: CancelLeaveRequest, w: WireWriter): void {
    w.reserve(sizeCancelLeaveRequest(m));
    writeCancelLeaveRequest(m, w);
  },
  decode(bytes: Uint8Array): CancelLeaveRequest {
    const r = new WireReader(bytes);
    return readCancelLeaveRequest(r, r.end);
  },
};

export interface CancelLeaveResponse {
  header: ResponseHeader | undefined;
  /** it was too late: the member has left */
  left: boolean;
}

export function sizeCancelLeaveResponse(m: CancelLeaveResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  if (m.left) n += 2;
  return n;
}

export function writeCancelLeaveResponse(m: CancelLeaveResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  if (m.left) {
    w.byte(16);
    w.bool(m.left);
  }
}

export function readCancelLeaveResponse(r: WireReader, end: number): CancelLeaveResponse {
  let header: ResponseHeader | undefined = undefined;
  let left: boolean = false;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 16:
        left = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.CancelLeaveResponse', CancelLeaveResponse.fields);
    }
  }

  return { header, left };
}

export const CancelLeaveResponse: MessageType<CancelLeaveResponse> = {
  typeName: 'understudy.v1.CancelLeaveResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'left', 'bool'),
  ],
  create(init?: Partial<CancelLeaveResponse>): CancelLeaveResponse {
    return { header: init?.header, left: init?.left ?? false };
  },
  sizeOf: sizeCancelLeaveResponse,
  encode(m: CancelLeaveResponse): Uint8Array {
    const w = beginMessage(sizeCancelLeaveResponse(m));
    writeCancelLeaveResponse(m, w);
    return w.take();
  },
  write: writeCancelLeaveResponse,
  encodeInto(m: CancelLeaveResponse, w: WireWriter): void {
    w.reserve(sizeCancelLeaveResponse(m));
    writeCancelLeaveResponse(m, w);
  },
  decode(bytes: Uint8Array): CancelLeaveResponse {
    const r = new WireReader(bytes);
    return readCancelLeaveResponse(r, r.end);
  },
};

/** A login for this stream alone. The member checks it against the users that it knows, so it needs no quorum. */
export interface ObserveRequest {
  /** empty: the token or the certificate of the call counts */
  user: string;
  password: string;
}

export function sizeObserveRequest(m: ObserveRequest): number {
  let n = 0;
  if (m.user !== '') n += 1 + sizeOfString(m.user);
  if (m.password !== '') n += 1 + sizeOfString(m.password);
  return n;
}

export function writeObserveRequest(m: ObserveRequest, w: WireWriter): void {
  if (m.user !== '') {
    w.byte(10);
    w.string(m.user);
  }
  if (m.password !== '') {
    w.byte(18);
    w.string(m.password);
  }
}

export function readObserveRequest(r: WireReader, end: number): ObserveRequest {
  let user: string = '';
  let password: string = '';

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        user = r.string(end);
        break;
      case 18:
        password = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.ObserveRequest', ObserveRequest.fields);
    }
  }

  return { user, password };
}

export const ObserveRequest: MessageType<ObserveRequest> = {
  typeName: 'understudy.v1.ObserveRequest',
  fields: [/* @__PURE__ */ describeField(1, 'user', 'string'), /* @__PURE__ */ describeField(2, 'password', 'string')],
  create(init?: Partial<ObserveRequest>): ObserveRequest {
    return { user: init?.user ?? '', password: init?.password ?? '' };
  },
  sizeOf: sizeObserveRequest,
  encode(m: ObserveRequest): Uint8Array {
    const w = beginMessage(sizeObserveRequest(m));
    writeObserveRequest(m, w);
    return w.take();
  },
  write: writeObserveRequest,
  encodeInto(m: ObserveRequest, w: WireWriter): void {
    w.reserve(sizeObserveRequest(m));
    writeObserveRequest(m, w);
  },
  decode(bytes: Uint8Array): ObserveRequest {
    const r = new WireReader(bytes);
    return readObserveRequest(r, r.end);
  },
};

export interface Observation {
  state: ClusterState | undefined;
  /** oldest first */
  events: ClusterEvent[];
  series: MemberSeries[];
  /** events and series are all that is kept; if false, they follow those sent before */
  whole: boolean;
}

export function sizeObservation(m: Observation): number {
  let n = 0;
  if (m.state !== undefined) n += 1 + sizeOfLength(sizeClusterState(m.state));
  for (const item of m.events) n += 1 + sizeOfLength(sizeClusterEvent(item));
  for (const item of m.series) n += 1 + sizeOfLength(sizeMemberSeries(item));
  if (m.whole) n += 2;
  return n;
}

export function writeObservation(m: Observation, w: WireWriter): void {
  if (m.state !== undefined) {
    w.byte(10);
    w.varint32(sizeClusterState(m.state));
    writeClusterState(m.state, w);
  }
  for (const item of m.events) {
    w.byte(18);
    w.varint32(sizeClusterEvent(item));
    writeClusterEvent(item, w);
  }
  for (const item of m.series) {
    w.byte(26);
    w.varint32(sizeMemberSeries(item));
    writeMemberSeries(item, w);
  }
  if (m.whole) {
    w.byte(32);
    w.bool(m.whole);
  }
}

export function readObservation(r: WireReader, end: number): Observation {
  let state: ClusterState | undefined = undefined;
  const events: ClusterEvent[] = [];
  const series: MemberSeries[] = [];
  let whole: boolean = false;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        state = readClusterState(r, r.nested(end));
        break;
      case 18:
        events.push(readClusterEvent(r, r.nested(end)));
        break;
      case 26:
        series.push(readMemberSeries(r, r.nested(end)));
        break;
      case 32:
        whole = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.Observation', Observation.fields);
    }
  }

  return { state, events, series, whole };
}

export const Observation: MessageType<Observation> = {
  typeName: 'understudy.v1.Observation',
  fields: [
    /* @__PURE__ */ describeField(1, 'state', 'message', { messageType: () => ClusterState }),
    /* @__PURE__ */ describeField(2, 'events', 'message', { repeated: true, messageType: () => ClusterEvent }),
    /* @__PURE__ */ describeField(3, 'series', 'message', { repeated: true, messageType: () => MemberSeries }),
    /* @__PURE__ */ describeField(4, 'whole', 'bool'),
  ],
  create(init?: Partial<Observation>): Observation {
    return { state: init?.state, events: init?.events ?? [], series: init?.series ?? [], whole: init?.whole ?? false };
  },
  sizeOf: sizeObservation,
  encode(m: Observation): Uint8Array {
    const w = beginMessage(sizeObservation(m));
    writeObservation(m, w);
    return w.take();
  },
  write: writeObservation,
  encodeInto(m: Observation, w: WireWriter): void {
    w.reserve(sizeObservation(m));
    writeObservation(m, w);
  },
  decode(bytes: Uint8Array): Observation {
    const r = new WireReader(bytes);
    return readObservation(r, r.end);
  },
};

export interface ClusterState {
  /** healthy, degraded, no-leader or no-quorum */
  condition: string;
  /** the condition in a sentence */
  summary: string;
  /** what to do without a leader, in this order */
  advice: string[];
  /** the member that sends this */
  servedBy: number;
  /** since 1970, by its clock */
  timeMs: number;
  /** a quorum confirmed the leader's view; if false, it is that of served_by */
  confirmed: boolean;
  /** since served_by last heard of a leader, or since it started */
  ageMs: number;
  /** without decisions, which are events, and without problems */
  status: ClusterStatusResponse | undefined;
  /** at most 200, those that matter first; if not confirmed, as last seen */
  standbys: StandbyEntry[];
  /** of the members that have answered served_by */
  reports: MemberReport[];
  policy: PolicySetting[];
  /** what the leader will do if nothing else happens */
  next: TimelineStep[];
  alarms: ClusterAlarm[];
  clusterVersion: number;
  /** of users and roles; 0: authentication is off */
  authRevision: number;
  /** the texts of the problems that are not alarms */
  notes: string[];
  /** absent if there never was a move from etcd */
  migration: MigrationStatus | undefined;
  /** absent if no member has a place for backups, or if not confirmed */
  backup: BackupStatus | undefined;
  /** all that are known, the most severe first */
  problems?: ProblemList | undefined;
}

export function sizeClusterState(m: ClusterState): number {
  let n = 0;
  if (m.condition !== '') n += 1 + sizeOfString(m.condition);
  if (m.summary !== '') n += 1 + sizeOfString(m.summary);
  for (const item of m.advice) n += 1 + sizeOfString(item);
  if (m.servedBy !== 0) n += 1 + sizeOfUint64(m.servedBy);
  if (m.timeMs !== 0) n += 1 + sizeOfUint64(m.timeMs);
  if (m.confirmed) n += 2;
  if (m.ageMs !== 0) n += 1 + sizeOfUint64(m.ageMs);
  if (m.status !== undefined) n += 1 + sizeOfLength(sizeClusterStatusResponse(m.status));
  for (const item of m.standbys) n += 1 + sizeOfLength(sizeStandbyEntry(item));
  for (const item of m.reports) n += 1 + sizeOfLength(sizeMemberReport(item));
  for (const item of m.policy) n += 1 + sizeOfLength(sizePolicySetting(item));
  for (const item of m.next) n += 1 + sizeOfLength(sizeTimelineStep(item));
  for (const item of m.alarms) n += 1 + sizeOfLength(sizeClusterAlarm(item));
  if (m.clusterVersion !== 0) n += 1 + sizeOfUint64(m.clusterVersion);
  if (m.authRevision !== 0) n += 1 + sizeOfUint64(m.authRevision);
  for (const item of m.notes) n += 2 + sizeOfString(item);
  if (m.migration !== undefined) n += 2 + sizeOfLength(sizeMigrationStatus(m.migration));
  if (m.backup !== undefined) n += 2 + sizeOfLength(sizeBackupStatus(m.backup));
  if (m.problems !== undefined) n += 2 + sizeOfLength(sizeProblemList(m.problems));
  return n;
}

export function writeClusterState(m: ClusterState, w: WireWriter): void {
  if (m.condition !== '') {
    w.byte(10);
    w.string(m.condition);
  }
  if (m.summary !== '') {
    w.byte(18);
    w.string(m.summary);
  }
  for (const item of m.advice) {
    w.byte(26);
    w.string(item);
  }
  if (m.servedBy !== 0) {
    w.byte(32);
    w.uint64(m.servedBy);
  }
  if (m.timeMs !== 0) {
    w.byte(40);
    w.uint64(m.timeMs);
  }
  if (m.confirmed) {
    w.byte(48);
    w.bool(m.confirmed);
  }
  if (m.ageMs !== 0) {
    w.byte(56);
    w.uint64(m.ageMs);
  }
  if (m.status !== undefined) {
    w.byte(66);
    w.varint32(sizeClusterStatusResponse(m.status));
    writeClusterStatusResponse(m.status, w);
  }
  for (const item of m.standbys) {
    w.byte(74);
    w.varint32(sizeStandbyEntry(item));
    writeStandbyEntry(item, w);
  }
  for (const item of m.reports) {
    w.byte(82);
    w.varint32(sizeMemberReport(item));
    writeMemberReport(item, w);
  }
  for (const item of m.policy) {
    w.byte(90);
    w.varint32(sizePolicySetting(item));
    writePolicySetting(item, w);
  }
  for (const item of m.next) {
    w.byte(98);
    w.varint32(sizeTimelineStep(item));
    writeTimelineStep(item, w);
  }
  for (const item of m.alarms) {
    w.byte(106);
    w.varint32(sizeClusterAlarm(item));
    writeClusterAlarm(item, w);
  }
  if (m.clusterVersion !== 0) {
    w.byte(112);
    w.uint64(m.clusterVersion);
  }
  if (m.authRevision !== 0) {
    w.byte(120);
    w.uint64(m.authRevision);
  }
  for (const item of m.notes) {
    w.varint32(130);
    w.string(item);
  }
  if (m.migration !== undefined) {
    w.varint32(138);
    w.varint32(sizeMigrationStatus(m.migration));
    writeMigrationStatus(m.migration, w);
  }
  if (m.backup !== undefined) {
    w.varint32(146);
    w.varint32(sizeBackupStatus(m.backup));
    writeBackupStatus(m.backup, w);
  }
  if (m.problems !== undefined) {
    w.varint32(154);
    w.varint32(sizeProblemList(m.problems));
    writeProblemList(m.problems, w);
  }
}

export function readClusterState(r: WireReader, end: number): ClusterState {
  let condition: string = '';
  let summary: string = '';
  const advice: string[] = [];
  let servedBy: number = 0;
  let timeMs: number = 0;
  let confirmed: boolean = false;
  let ageMs: number = 0;
  let status: ClusterStatusResponse | undefined = undefined;
  const standbys: StandbyEntry[] = [];
  const reports: MemberReport[] = [];
  const policy: PolicySetting[] = [];
  const next: TimelineStep[] = [];
  const alarms: ClusterAlarm[] = [];
  let clusterVersion: number = 0;
  let authRevision: number = 0;
  const notes: string[] = [];
  let migration: MigrationStatus | undefined = undefined;
  let backup: BackupStatus | undefined = undefined;
  let problems: ProblemList | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        condition = r.string(end);
        break;
      case 18:
        summary = r.string(end);
        break;
      case 26:
        advice.push(r.string(end));
        break;
      case 32:
        servedBy = r.uint64(end);
        break;
      case 40:
        timeMs = r.uint64(end);
        break;
      case 48:
        confirmed = r.bool(end);
        break;
      case 56:
        ageMs = r.uint64(end);
        break;
      case 66:
        status = readClusterStatusResponse(r, r.nested(end));
        break;
      case 74:
        standbys.push(readStandbyEntry(r, r.nested(end)));
        break;
      case 82:
        reports.push(readMemberReport(r, r.nested(end)));
        break;
      case 90:
        policy.push(readPolicySetting(r, r.nested(end)));
        break;
      case 98:
        next.push(readTimelineStep(r, r.nested(end)));
        break;
      case 106:
        alarms.push(readClusterAlarm(r, r.nested(end)));
        break;
      case 112:
        clusterVersion = r.uint64(end);
        break;
      case 120:
        authRevision = r.uint64(end);
        break;
      case 130:
        notes.push(r.string(end));
        break;
      case 138:
        migration = readMigrationStatus(r, r.nested(end));
        break;
      case 146:
        backup = readBackupStatus(r, r.nested(end));
        break;
      case 154:
        problems = readProblemList(r, r.nested(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.ClusterState', ClusterState.fields);
    }
  }

  return {
    condition,
    summary,
    advice,
    servedBy,
    timeMs,
    confirmed,
    ageMs,
    status,
    standbys,
    reports,
    policy,
    next,
    alarms,
    clusterVersion,
    authRevision,
    notes,
    migration,
    backup,
    problems,
  };
}

export const ClusterState: MessageType<ClusterState> = {
  typeName: 'understudy.v1.ClusterState',
  fields: [
    /* @__PURE__ */ describeField(1, 'condition', 'string'),
    /* @__PURE__ */ describeField(2, 'summary', 'string'),
    /* @__PURE__ */ describeField(3, 'advice', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(4, 'served_by', 'uint64'),
    /* @__PURE__ */ describeField(5, 'time_ms', 'uint64'),
    /* @__PURE__ */ describeField(6, 'confirmed', 'bool'),
    /* @__PURE__ */ describeField(7, 'age_ms', 'uint64'),
    /* @__PURE__ */ describeField(8, 'status', 'message', { messageType: () => ClusterStatusResponse }),
    /* @__PURE__ */ describeField(9, 'standbys', 'message', { repeated: true, messageType: () => StandbyEntry }),
    /* @__PURE__ */ describeField(10, 'reports', 'message', { repeated: true, messageType: () => MemberReport }),
    /* @__PURE__ */ describeField(11, 'policy', 'message', { repeated: true, messageType: () => PolicySetting }),
    /* @__PURE__ */ describeField(12, 'next', 'message', { repeated: true, messageType: () => TimelineStep }),
    /* @__PURE__ */ describeField(13, 'alarms', 'message', { repeated: true, messageType: () => ClusterAlarm }),
    /* @__PURE__ */ describeField(14, 'cluster_version', 'uint64'),
    /* @__PURE__ */ describeField(15, 'auth_revision', 'uint64'),
    /* @__PURE__ */ describeField(16, 'notes', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(17, 'migration', 'message', { messageType: () => MigrationStatus }),
    /* @__PURE__ */ describeField(18, 'backup', 'message', { messageType: () => BackupStatus }),
    /* @__PURE__ */ describeField(19, 'problems', 'message', { oneof: '_problems', messageType: () => ProblemList }),
  ],
  create(init?: Partial<ClusterState>): ClusterState {
    return {
      condition: init?.condition ?? '',
      summary: init?.summary ?? '',
      advice: init?.advice ?? [],
      servedBy: init?.servedBy ?? 0,
      timeMs: init?.timeMs ?? 0,
      confirmed: init?.confirmed ?? false,
      ageMs: init?.ageMs ?? 0,
      status: init?.status,
      standbys: init?.standbys ?? [],
      reports: init?.reports ?? [],
      policy: init?.policy ?? [],
      next: init?.next ?? [],
      alarms: init?.alarms ?? [],
      clusterVersion: init?.clusterVersion ?? 0,
      authRevision: init?.authRevision ?? 0,
      notes: init?.notes ?? [],
      migration: init?.migration,
      backup: init?.backup,
      problems: init?.problems,
    };
  },
  sizeOf: sizeClusterState,
  encode(m: ClusterState): Uint8Array {
    const w = beginMessage(sizeClusterState(m));
    writeClusterState(m, w);
    return w.take();
  },
  write: writeClusterState,
  encodeInto(m: ClusterState, w: WireWriter): void {
    w.reserve(sizeClusterState(m));
    writeClusterState(m, w);
  },
  decode(bytes: Uint8Array): ClusterState {
    const r = new WireReader(bytes);
    return readClusterState(r, r.end);
  },
};

export interface MemberReport {
  id: number;
  /** of its release */
  version: string;
  /** since 1970, by its clock: when it began to run as this member */
  startedMs: number;
  /** the same clock: since when it has been leader, voter or learner in this run */
  roleSinceMs: number;
  /** of the files of its state */
  diskBytes: number;
  /** of its records; the quota limits this */
  usedBytes: number;
  quotaBytes: number;
  /** on the disk of its data directory; absent if that is not known */
  freeBytes?: number | undefined;
  keys: number;
  /** of its log */
  lastIndex: number;
  appliedIndex: number;
  /** of this report */
  ageMs: number;
  /** absent: unknown */
  logEnd?: LogEnd | undefined;
  /** those that the member has found in itself */
  problems?: ProblemList | undefined;
  integrity?: IntegrityReport | undefined;
  performance?: MemberPerformance | undefined;
  /** of the memory that the smallest voter has for the state; writes stop at 100 */
  memoryPercent?: number | undefined;
}

export function sizeMemberReport(m: MemberReport): number {
  let n = 0;
  if (m.id !== 0) n += 1 + sizeOfUint64(m.id);
  if (m.version !== '') n += 1 + sizeOfString(m.version);
  if (m.startedMs !== 0) n += 1 + sizeOfUint64(m.startedMs);
  if (m.roleSinceMs !== 0) n += 1 + sizeOfUint64(m.roleSinceMs);
  if (m.diskBytes !== 0) n += 1 + sizeOfUint64(m.diskBytes);
  if (m.usedBytes !== 0) n += 1 + sizeOfUint64(m.usedBytes);
  if (m.quotaBytes !== 0) n += 1 + sizeOfUint64(m.quotaBytes);
  if (m.freeBytes !== undefined) n += 1 + sizeOfUint64(m.freeBytes);
  if (m.keys !== 0) n += 1 + sizeOfUint64(m.keys);
  if (m.lastIndex !== 0) n += 1 + sizeOfUint64(m.lastIndex);
  if (m.appliedIndex !== 0) n += 1 + sizeOfUint64(m.appliedIndex);
  if (m.ageMs !== 0) n += 1 + sizeOfUint64(m.ageMs);
  if (m.logEnd !== undefined) n += 1 + sizeOfLength(sizeLogEnd(m.logEnd));
  if (m.problems !== undefined) n += 1 + sizeOfLength(sizeProblemList(m.problems));
  if (m.integrity !== undefined) n += 2 + sizeOfLength(sizeIntegrityReport(m.integrity));
  if (m.performance !== undefined) n += 2 + sizeOfLength(sizeMemberPerformance(m.performance));
  if (m.memoryPercent !== undefined) n += 2 + sizeOfUint64(m.memoryPercent);
  return n;
}

export function writeMemberReport(m: MemberReport, w: WireWriter): void {
  if (m.id !== 0) {
    w.byte(8);
    w.uint64(m.id);
  }
  if (m.version !== '') {
    w.byte(18);
    w.string(m.version);
  }
  if (m.startedMs !== 0) {
    w.byte(24);
    w.uint64(m.startedMs);
  }
  if (m.roleSinceMs !== 0) {
    w.byte(32);
    w.uint64(m.roleSinceMs);
  }
  if (m.diskBytes !== 0) {
    w.byte(40);
    w.uint64(m.diskBytes);
  }
  if (m.usedBytes !== 0) {
    w.byte(48);
    w.uint64(m.usedBytes);
  }
  if (m.quotaBytes !== 0) {
    w.byte(56);
    w.uint64(m.quotaBytes);
  }
  if (m.freeBytes !== undefined) {
    w.byte(64);
    w.uint64(m.freeBytes);
  }
  if (m.keys !== 0) {
    w.byte(72);
    w.uint64(m.keys);
  }
  if (m.lastIndex !== 0) {
    w.byte(80);
    w.uint64(m.lastIndex);
  }
  if (m.appliedIndex !== 0) {
    w.byte(88);
    w.uint64(m.appliedIndex);
  }
  if (m.ageMs !== 0) {
    w.byte(96);
    w.uint64(m.ageMs);
  }
  if (m.logEnd !== undefined) {
    w.byte(106);
    w.varint32(sizeLogEnd(m.logEnd));
    writeLogEnd(m.logEnd, w);
  }
  if (m.problems !== undefined) {
    w.byte(114);
    w.varint32(sizeProblemList(m.problems));
    writeProblemList(m.problems, w);
  }
  if (m.integrity !== undefined) {
    w.varint32(162);
    w.varint32(sizeIntegrityReport(m.integrity));
    writeIntegrityReport(m.integrity, w);
  }
  if (m.performance !== undefined) {
    w.varint32(170);
    w.varint32(sizeMemberPerformance(m.performance));
    writeMemberPerformance(m.performance, w);
  }
  if (m.memoryPercent !== undefined) {
    w.varint32(176);
    w.uint64(m.memoryPercent);
  }
}

export function readMemberReport(r: WireReader, end: number): MemberReport {
  let id: number = 0;
  let version: string = '';
  let startedMs: number = 0;
  let roleSinceMs: number = 0;
  let diskBytes: number = 0;
  let usedBytes: number = 0;
  let quotaBytes: number = 0;
  let freeBytes: number | undefined = undefined;
  let keys: number = 0;
  let lastIndex: number = 0;
  let appliedIndex: number = 0;
  let ageMs: number = 0;
  let logEnd: LogEnd | undefined = undefined;
  let problems: ProblemList | undefined = undefined;
  let integrity: IntegrityReport | undefined = undefined;
  let performance: MemberPerformance | undefined = undefined;
  let memoryPercent: number | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        id = r.uint64(end);
        break;
      case 18:
        version = r.string(end);
        break;
      case 24:
        startedMs = r.uint64(end);
        break;
      case 32:
        roleSinceMs = r.uint64(end);
        break;
      case 40:
        diskBytes = r.uint64(end);
        break;
      case 48:
        usedBytes = r.uint64(end);
        break;
      case 56:
        quotaBytes = r.uint64(end);
        break;
      case 64:
        freeBytes = r.uint64(end);
        break;
      case 72:
        keys = r.uint64(end);
        break;
      case 80:
        lastIndex = r.uint64(end);
        break;
      case 88:
        appliedIndex = r.uint64(end);
        break;
      case 96:
        ageMs = r.uint64(end);
        break;
      case 106:
        logEnd = readLogEnd(r, r.nested(end));
        break;
      case 114:
        problems = readProblemList(r, r.nested(end));
        break;
      case 162:
        integrity = readIntegrityReport(r, r.nested(end));
        break;
      case 170:
        performance = readMemberPerformance(r, r.nested(end));
        break;
      case 176:
        memoryPercent = r.uint64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.MemberReport', MemberReport.fields);
    }
  }

  return {
    id,
    version,
    startedMs,
    roleSinceMs,
    diskBytes,
    usedBytes,
    quotaBytes,
    freeBytes,
    keys,
    lastIndex,
    appliedIndex,
    ageMs,
    logEnd,
    problems,
    integrity,
    performance,
    memoryPercent,
  };
}

export const MemberReport: MessageType<MemberReport> = {
  typeName: 'understudy.v1.MemberReport',
  fields: [
    /* @__PURE__ */ describeField(1, 'ID', 'uint64', { localName: 'id' }),
    /* @__PURE__ */ describeField(2, 'version', 'string'),
    /* @__PURE__ */ describeField(3, 'started_ms', 'uint64'),
    /* @__PURE__ */ describeField(4, 'role_since_ms', 'uint64'),
    /* @__PURE__ */ describeField(5, 'disk_bytes', 'uint64'),
    /* @__PURE__ */ describeField(6, 'used_bytes', 'uint64'),
    /* @__PURE__ */ describeField(7, 'quota_bytes', 'uint64'),
    /* @__PURE__ */ describeField(8, 'free_bytes', 'uint64', { oneof: '_free_bytes' }),
    /* @__PURE__ */ describeField(9, 'keys', 'uint64'),
    /* @__PURE__ */ describeField(10, 'last_index', 'uint64'),
    /* @__PURE__ */ describeField(11, 'applied_index', 'uint64'),
    /* @__PURE__ */ describeField(12, 'age_ms', 'uint64'),
    /* @__PURE__ */ describeField(13, 'log_end', 'message', { oneof: '_log_end', messageType: () => LogEnd }),
    /* @__PURE__ */ describeField(14, 'problems', 'message', { oneof: '_problems', messageType: () => ProblemList }),
    /* @__PURE__ */ describeField(20, 'integrity', 'message', {
      oneof: '_integrity',
      messageType: () => IntegrityReport,
    }),
    /* @__PURE__ */ describeField(21, 'performance', 'message', {
      oneof: '_performance',
      messageType: () => MemberPerformance,
    }),
    /* @__PURE__ */ describeField(22, 'memory_percent', 'uint64', { oneof: '_memory_percent' }),
  ],
  create(init?: Partial<MemberReport>): MemberReport {
    return {
      id: init?.id ?? 0,
      version: init?.version ?? '',
      startedMs: init?.startedMs ?? 0,
      roleSinceMs: init?.roleSinceMs ?? 0,
      diskBytes: init?.diskBytes ?? 0,
      usedBytes: init?.usedBytes ?? 0,
      quotaBytes: init?.quotaBytes ?? 0,
      freeBytes: init?.freeBytes,
      keys: init?.keys ?? 0,
      lastIndex: init?.lastIndex ?? 0,
      appliedIndex: init?.appliedIndex ?? 0,
      ageMs: init?.ageMs ?? 0,
      logEnd: init?.logEnd,
      problems: init?.problems,
      integrity: init?.integrity,
      performance: init?.performance,
      memoryPercent: init?.memoryPercent,
    };
  },
  sizeOf: sizeMemberReport,
  encode(m: MemberReport): Uint8Array {
    const w = beginMessage(sizeMemberReport(m));
    writeMemberReport(m, w);
    return w.take();
  },
  write: writeMemberReport,
  encodeInto(m: MemberReport, w: WireWriter): void {
    w.reserve(sizeMemberReport(m));
    writeMemberReport(m, w);
  },
  decode(bytes: Uint8Array): MemberReport {
    const r = new WireReader(bytes);
    return readMemberReport(r, r.end);
  },
};

export interface ClusterAlarm {
  /** NOSPACE, CORRUPT, or one of the automation, such as no-replacement */
  kind: string;
  memberId: number;
  text: string;
  /** what to do */
  advice: string;
}

export function sizeClusterAlarm(m: ClusterAlarm): number {
  let n = 0;
  if (m.kind !== '') n += 1 + sizeOfString(m.kind);
  if (m.memberId !== 0) n += 1 + sizeOfUint64(m.memberId);
  if (m.text !== '') n += 1 + sizeOfString(m.text);
  if (m.advice !== '') n += 1 + sizeOfString(m.advice);
  return n;
}

export function writeClusterAlarm(m: ClusterAlarm, w: WireWriter): void {
  if (m.kind !== '') {
    w.byte(10);
    w.string(m.kind);
  }
  if (m.memberId !== 0) {
    w.byte(16);
    w.uint64(m.memberId);
  }
  if (m.text !== '') {
    w.byte(26);
    w.string(m.text);
  }
  if (m.advice !== '') {
    w.byte(34);
    w.string(m.advice);
  }
}

export function readClusterAlarm(r: WireReader, end: number): ClusterAlarm {
  let kind: string = '';
  let memberId: number = 0;
  let text: string = '';
  let advice: string = '';

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        kind = r.string(end);
        break;
      case 16:
        memberId = r.uint64(end);
        break;
      case 26:
        text = r.string(end);
        break;
      case 34:
        advice = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.ClusterAlarm', ClusterAlarm.fields);
    }
  }

  return { kind, memberId, text, advice };
}

export const ClusterAlarm: MessageType<ClusterAlarm> = {
  typeName: 'understudy.v1.ClusterAlarm',
  fields: [
    /* @__PURE__ */ describeField(1, 'kind', 'string'),
    /* @__PURE__ */ describeField(2, 'member_ID', 'uint64', { localName: 'memberId' }),
    /* @__PURE__ */ describeField(3, 'text', 'string'),
    /* @__PURE__ */ describeField(4, 'advice', 'string'),
  ],
  create(init?: Partial<ClusterAlarm>): ClusterAlarm {
    return {
      kind: init?.kind ?? '',
      memberId: init?.memberId ?? 0,
      text: init?.text ?? '',
      advice: init?.advice ?? '',
    };
  },
  sizeOf: sizeClusterAlarm,
  encode(m: ClusterAlarm): Uint8Array {
    const w = beginMessage(sizeClusterAlarm(m));
    writeClusterAlarm(m, w);
    return w.take();
  },
  write: writeClusterAlarm,
  encodeInto(m: ClusterAlarm, w: WireWriter): void {
    w.reserve(sizeClusterAlarm(m));
    writeClusterAlarm(m, w);
  },
  decode(bytes: Uint8Array): ClusterAlarm {
    const r = new WireReader(bytes);
    return readClusterAlarm(r, r.end);
  },
};

export interface ClusterEvent {
  /** counts the events of the cluster from 1 */
  sequence: number;
  /** since 1970, by the clock of the member that recorded it */
  timeMs: number;
  term: number;
  /** decision, election, health, alarm, command or deletion */
  kind: string;
  /** a decision's action; elected; silent or answers; an alarm's kind; a command, such as drain */
  type: string;
  /** what happened, and why */
  text: string;
  /** done, refused, failed, dropped or asked; of an alarm: raised or cleared */
  outcome: string;
  /** why it was not done */
  detail: string;
  /** who gave the command; empty if authentication was off */
  user: string;
  /** the name of the member that recorded it: the leader, or the one that got the command */
  member: string;
  /** of the kind deletion */
  deletion?: Deletion | undefined;
}

export function sizeClusterEvent(m: ClusterEvent): number {
  let n = 0;
  if (m.sequence !== 0) n += 1 + sizeOfUint64(m.sequence);
  if (m.timeMs !== 0) n += 1 + sizeOfUint64(m.timeMs);
  if (m.term !== 0) n += 1 + sizeOfUint64(m.term);
  if (m.kind !== '') n += 1 + sizeOfString(m.kind);
  if (m.type !== '') n += 1 + sizeOfString(m.type);
  if (m.text !== '') n += 1 + sizeOfString(m.text);
  if (m.outcome !== '') n += 1 + sizeOfString(m.outcome);
  if (m.detail !== '') n += 1 + sizeOfString(m.detail);
  if (m.user !== '') n += 1 + sizeOfString(m.user);
  if (m.member !== '') n += 1 + sizeOfString(m.member);
  if (m.deletion !== undefined) n += 1 + sizeOfLength(sizeDeletion(m.deletion));
  return n;
}

export function writeClusterEvent(m: ClusterEvent, w: WireWriter): void {
  if (m.sequence !== 0) {
    w.byte(8);
    w.uint64(m.sequence);
  }
  if (m.timeMs !== 0) {
    w.byte(16);
    w.uint64(m.timeMs);
  }
  if (m.term !== 0) {
    w.byte(24);
    w.uint64(m.term);
  }
  if (m.kind !== '') {
    w.byte(34);
    w.string(m.kind);
  }
  if (m.type !== '') {
    w.byte(42);
    w.string(m.type);
  }
  if (m.text !== '') {
    w.byte(50);
    w.string(m.text);
  }
  if (m.outcome !== '') {
    w.byte(58);
    w.string(m.outcome);
  }
  if (m.detail !== '') {
    w.byte(66);
    w.string(m.detail);
  }
  if (m.user !== '') {
    w.byte(74);
    w.string(m.user);
  }
  if (m.member !== '') {
    w.byte(82);
    w.string(m.member);
  }
  if (m.deletion !== undefined) {
    w.byte(90);
    w.varint32(sizeDeletion(m.deletion));
    writeDeletion(m.deletion, w);
  }
}

export function readClusterEvent(r: WireReader, end: number): ClusterEvent {
  let sequence: number = 0;
  let timeMs: number = 0;
  let term: number = 0;
  let kind: string = '';
  let type: string = '';
  let text: string = '';
  let outcome: string = '';
  let detail: string = '';
  let user: string = '';
  let member: string = '';
  let deletion: Deletion | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        sequence = r.uint64(end);
        break;
      case 16:
        timeMs = r.uint64(end);
        break;
      case 24:
        term = r.uint64(end);
        break;
      case 34:
        kind = r.string(end);
        break;
      case 42:
        type = r.string(end);
        break;
      case 50:
        text = r.string(end);
        break;
      case 58:
        outcome = r.string(end);
        break;
      case 66:
        detail = r.string(end);
        break;
      case 74:
        user = r.string(end);
        break;
      case 82:
        member = r.string(end);
        break;
      case 90:
        deletion = readDeletion(r, r.nested(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.ClusterEvent', ClusterEvent.fields);
    }
  }

  return { sequence, timeMs, term, kind, type, text, outcome, detail, user, member, deletion };
}

export const ClusterEvent: MessageType<ClusterEvent> = {
  typeName: 'understudy.v1.ClusterEvent',
  fields: [
    /* @__PURE__ */ describeField(1, 'sequence', 'uint64'),
    /* @__PURE__ */ describeField(2, 'time_ms', 'uint64'),
    /* @__PURE__ */ describeField(3, 'term', 'uint64'),
    /* @__PURE__ */ describeField(4, 'kind', 'string'),
    /* @__PURE__ */ describeField(5, 'type', 'string'),
    /* @__PURE__ */ describeField(6, 'text', 'string'),
    /* @__PURE__ */ describeField(7, 'outcome', 'string'),
    /* @__PURE__ */ describeField(8, 'detail', 'string'),
    /* @__PURE__ */ describeField(9, 'user', 'string'),
    /* @__PURE__ */ describeField(10, 'member', 'string'),
    /* @__PURE__ */ describeField(11, 'deletion', 'message', { oneof: '_deletion', messageType: () => Deletion }),
  ],
  create(init?: Partial<ClusterEvent>): ClusterEvent {
    return {
      sequence: init?.sequence ?? 0,
      timeMs: init?.timeMs ?? 0,
      term: init?.term ?? 0,
      kind: init?.kind ?? '',
      type: init?.type ?? '',
      text: init?.text ?? '',
      outcome: init?.outcome ?? '',
      detail: init?.detail ?? '',
      user: init?.user ?? '',
      member: init?.member ?? '',
      deletion: init?.deletion,
    };
  },
  sizeOf: sizeClusterEvent,
  encode(m: ClusterEvent): Uint8Array {
    const w = beginMessage(sizeClusterEvent(m));
    writeClusterEvent(m, w);
    return w.take();
  },
  write: writeClusterEvent,
  encodeInto(m: ClusterEvent, w: WireWriter): void {
    w.reserve(sizeClusterEvent(m));
    writeClusterEvent(m, w);
  },
  decode(bytes: Uint8Array): ClusterEvent {
    const r = new WireReader(bytes);
    return readClusterEvent(r, r.end);
  },
};

/** A request that has deleted ten keys or more. */
export interface Deletion {
  count: number;
  /** that it made; the keys exist at the one before */
  revision: number;
  /** none if the user of the stream may not read them all */
  ranges: DeletedRange[];
  /** the request's ranges were too many or too long, so one range covers them */
  isWidened: boolean;
}

export function sizeDeletion(m: Deletion): number {
  let n = 0;
  if (m.count !== 0) n += 1 + sizeOfUint64(m.count);
  if (m.revision !== 0) n += 1 + sizeOfUint64(m.revision);
  for (const item of m.ranges) n += 1 + sizeOfLength(sizeDeletedRange(item));
  if (m.isWidened) n += 2;
  return n;
}

export function writeDeletion(m: Deletion, w: WireWriter): void {
  if (m.count !== 0) {
    w.byte(8);
    w.uint64(m.count);
  }
  if (m.revision !== 0) {
    w.byte(16);
    w.uint64(m.revision);
  }
  for (const item of m.ranges) {
    w.byte(26);
    w.varint32(sizeDeletedRange(item));
    writeDeletedRange(item, w);
  }
  if (m.isWidened) {
    w.byte(32);
    w.bool(m.isWidened);
  }
}

export function readDeletion(r: WireReader, end: number): Deletion {
  let count: number = 0;
  let revision: number = 0;
  const ranges: DeletedRange[] = [];
  let isWidened: boolean = false;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        count = r.uint64(end);
        break;
      case 16:
        revision = r.uint64(end);
        break;
      case 26:
        ranges.push(readDeletedRange(r, r.nested(end)));
        break;
      case 32:
        isWidened = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.Deletion', Deletion.fields);
    }
  }

  return { count, revision, ranges, isWidened };
}

export const Deletion: MessageType<Deletion> = {
  typeName: 'understudy.v1.Deletion',
  fields: [
    /* @__PURE__ */ describeField(1, 'count', 'uint64'),
    /* @__PURE__ */ describeField(2, 'revision', 'uint64'),
    /* @__PURE__ */ describeField(3, 'ranges', 'message', { repeated: true, messageType: () => DeletedRange }),
    /* @__PURE__ */ describeField(4, 'is_widened', 'bool'),
  ],
  create(init?: Partial<Deletion>): Deletion {
    return {
      count: init?.count ?? 0,
      revision: init?.revision ?? 0,
      ranges: init?.ranges ?? [],
      isWidened: init?.isWidened ?? false,
    };
  },
  sizeOf: sizeDeletion,
  encode(m: Deletion): Uint8Array {
    const w = beginMessage(sizeDeletion(m));
    writeDeletion(m, w);
    return w.take();
  },
  write: writeDeletion,
  encodeInto(m: Deletion, w: WireWriter): void {
    w.reserve(sizeDeletion(m));
    writeDeletion(m, w);
  },
  decode(bytes: Uint8Array): Deletion {
    const r = new WireReader(bytes);
    return readDeletion(r, r.end);
  },
};

/** As in a request to delete keys. */
export interface DeletedRange {
  key: Uint8Array;
  rangeEnd: Uint8Array;
}

export function sizeDeletedRange(m: DeletedRange): number {
  let n = 0;
  if (m.key.length > 0) n += 1 + sizeOfLength(m.key.length);
  if (m.rangeEnd.length > 0) n += 1 + sizeOfLength(m.rangeEnd.length);
  return n;
}

export function writeDeletedRange(m: DeletedRange, w: WireWriter): void {
  if (m.key.length > 0) {
    w.byte(10);
    w.bytes(m.key);
  }
  if (m.rangeEnd.length > 0) {
    w.byte(18);
    w.bytes(m.rangeEnd);
  }
}

export function readDeletedRange(r: WireReader, end: number): DeletedRange {
  let key: Uint8Array = EMPTY_BYTES;
  let rangeEnd: Uint8Array = EMPTY_BYTES;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        key = r.bytes(end);
        break;
      case 18:
        rangeEnd = r.bytes(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.DeletedRange', DeletedRange.fields);
    }
  }

  return { key, rangeEnd };
}

export const DeletedRange: MessageType<DeletedRange> = {
  typeName: 'understudy.v1.DeletedRange',
  fields: [/* @__PURE__ */ describeField(1, 'key', 'bytes'), /* @__PURE__ */ describeField(2, 'range_end', 'bytes')],
  create(init?: Partial<DeletedRange>): DeletedRange {
    return { key: init?.key ?? EMPTY_BYTES, rangeEnd: init?.rangeEnd ?? EMPTY_BYTES };
  },
  sizeOf: sizeDeletedRange,
  encode(m: DeletedRange): Uint8Array {
    const w = beginMessage(sizeDeletedRange(m));
    writeDeletedRange(m, w);
    return w.take();
  },
  write: writeDeletedRange,
  encodeInto(m: DeletedRange, w: WireWriter): void {
    w.reserve(sizeDeletedRange(m));
    writeDeletedRange(m, w);
  },
  decode(bytes: Uint8Array): DeletedRange {
    const r = new WireReader(bytes);
    return readDeletedRange(r, r.end);
  },
};

/** The last ten minutes of one member. */
export interface MemberSeries {
  id: number;
  /** oldest first */
  samples: MemberSample[];
}

export function sizeMemberSeries(m: MemberSeries): number {
  let n = 0;
  if (m.id !== 0) n += 1 + sizeOfUint64(m.id);
  for (const item of m.samples) n += 1 + sizeOfLength(sizeMemberSample(item));
  return n;
}

export function writeMemberSeries(m: MemberSeries, w: WireWriter): void {
  if (m.id !== 0) {
    w.byte(8);
    w.uint64(m.id);
  }
  for (const item of m.samples) {
    w.byte(18);
    w.varint32(sizeMemberSample(item));
    writeMemberSample(item, w);
  }
}

export function readMemberSeries(r: WireReader, end: number): MemberSeries {
  let id: number = 0;
  const samples: MemberSample[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        id = r.uint64(end);
        break;
      case 18:
        samples.push(readMemberSample(r, r.nested(end)));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.MemberSeries', MemberSeries.fields);
    }
  }

  return { id, samples };
}

export const MemberSeries: MessageType<MemberSeries> = {
  typeName: 'understudy.v1.MemberSeries',
  fields: [
    /* @__PURE__ */ describeField(1, 'ID', 'uint64', { localName: 'id' }),
    /* @__PURE__ */ describeField(2, 'samples', 'message', { repeated: true, messageType: () => MemberSample }),
  ],
  create(init?: Partial<MemberSeries>): MemberSeries {
    return { id: init?.id ?? 0, samples: init?.samples ?? [] };
  },
  sizeOf: sizeMemberSeries,
  encode(m: MemberSeries): Uint8Array {
    const w = beginMessage(sizeMemberSeries(m));
    writeMemberSeries(m, w);
    return w.take();
  },
  write: writeMemberSeries,
  encodeInto(m: MemberSeries, w: WireWriter): void {
    w.reserve(sizeMemberSeries(m));
    writeMemberSeries(m, w);
  },
  decode(bytes: Uint8Array): MemberSeries {
    const r = new WireReader(bytes);
    return readMemberSeries(r, r.end);
  },
};

export interface MemberSample {
  /** since 1970, by its clock; a multiple of 2000, so that samples of members can be added up */
  timeMs: number;
  /** the time that the counts are of */
  spanMs: number;
  /** that clients sent to this member */
  writes: number;
  reads: number;
  /** the mean time of these writes; 0 without any */
  writeUs: number;
  readUs: number;
  /** entries. The leader: the largest lag of a member that answers. Others: not applied yet */
  lag: number;
}

export function sizeMemberSample(m: MemberSample): number {
  let n = 0;
  if (m.timeMs !== 0) n += 1 + sizeOfUint64(m.timeMs);
  if (m.spanMs !== 0) n += 1 + sizeOfUint64(m.spanMs);
  if (m.writes !== 0) n += 1 + sizeOfUint64(m.writes);
  if (m.reads !== 0) n += 1 + sizeOfUint64(m.reads);
  if (m.writeUs !== 0) n += 1 + sizeOfUint64(m.writeUs);
  if (m.readUs !== 0) n += 1 + sizeOfUint64(m.readUs);
  if (m.lag !== 0) n += 1 + sizeOfUint64(m.lag);
  return n;
}

export function writeMemberSample(m: MemberSample, w: WireWriter): void {
  if (m.timeMs !== 0) {
    w.byte(8);
    w.uint64(m.timeMs);
  }
  if (m.spanMs !== 0) {
    w.byte(16);
    w.uint64(m.spanMs);
  }
  if (m.writes !== 0) {
    w.byte(24);
    w.uint64(m.writes);
  }
  if (m.reads !== 0) {
    w.byte(32);
    w.uint64(m.reads);
  }
  if (m.writeUs !== 0) {
    w.byte(40);
    w.uint64(m.writeUs);
  }
  if (m.readUs !== 0) {
    w.byte(48);
    w.uint64(m.readUs);
  }
  if (m.lag !== 0) {
    w.byte(56);
    w.uint64(m.lag);
  }
}

export function readMemberSample(r: WireReader, end: number): MemberSample {
  let timeMs: number = 0;
  let spanMs: number = 0;
  let writes: number = 0;
  let reads: number = 0;
  let writeUs: number = 0;
  let readUs: number = 0;
  let lag: number = 0;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        timeMs = r.uint64(end);
        break;
      case 16:
        spanMs = r.uint64(end);
        break;
      case 24:
        writes = r.uint64(end);
        break;
      case 32:
        reads = r.uint64(end);
        break;
      case 40:
        writeUs = r.uint64(end);
        break;
      case 48:
        readUs = r.uint64(end);
        break;
      case 56:
        lag = r.uint64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.MemberSample', MemberSample.fields);
    }
  }

  return { timeMs, spanMs, writes, reads, writeUs, readUs, lag };
}

export const MemberSample: MessageType<MemberSample> = {
  typeName: 'understudy.v1.MemberSample',
  fields: [
    /* @__PURE__ */ describeField(1, 'time_ms', 'uint64'),
    /* @__PURE__ */ describeField(2, 'span_ms', 'uint64'),
    /* @__PURE__ */ describeField(3, 'writes', 'uint64'),
    /* @__PURE__ */ describeField(4, 'reads', 'uint64'),
    /* @__PURE__ */ describeField(5, 'write_us', 'uint64'),
    /* @__PURE__ */ describeField(6, 'read_us', 'uint64'),
    /* @__PURE__ */ describeField(7, 'lag', 'uint64'),
  ],
  create(init?: Partial<MemberSample>): MemberSample {
    return {
      timeMs: init?.timeMs ?? 0,
      spanMs: init?.spanMs ?? 0,
      writes: init?.writes ?? 0,
      reads: init?.reads ?? 0,
      writeUs: init?.writeUs ?? 0,
      readUs: init?.readUs ?? 0,
      lag: init?.lag ?? 0,
    };
  },
  sizeOf: sizeMemberSample,
  encode(m: MemberSample): Uint8Array {
    const w = beginMessage(sizeMemberSample(m));
    writeMemberSample(m, w);
    return w.take();
  },
  write: writeMemberSample,
  encodeInto(m: MemberSample, w: WireWriter): void {
    w.reserve(sizeMemberSample(m));
    writeMemberSample(m, w);
  },
  decode(bytes: Uint8Array): MemberSample {
    const r = new WireReader(bytes);
    return readMemberSample(r, r.end);
  },
};

export interface ReportRequest {
  /** absent: no samples */
  samplesAfterMs?: number | undefined;
  /** the leader adds its view */
  withState: boolean;
}

export function sizeReportRequest(m: ReportRequest): number {
  let n = 0;
  if (m.samplesAfterMs !== undefined) n += 1 + sizeOfUint64(m.samplesAfterMs);
  if (m.withState) n += 2;
  return n;
}

export function writeReportRequest(m: ReportRequest, w: WireWriter): void {
  if (m.samplesAfterMs !== undefined) {
    w.byte(8);
    w.uint64(m.samplesAfterMs);
  }
  if (m.withState) {
    w.byte(16);
    w.bool(m.withState);
  }
}

export function readReportRequest(r: WireReader, end: number): ReportRequest {
  let samplesAfterMs: number | undefined = undefined;
  let withState: boolean = false;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        samplesAfterMs = r.uint64(end);
        break;
      case 16:
        withState = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.ReportRequest', ReportRequest.fields);
    }
  }

  return { samplesAfterMs, withState };
}

export const ReportRequest: MessageType<ReportRequest> = {
  typeName: 'understudy.v1.ReportRequest',
  fields: [
    /* @__PURE__ */ describeField(1, 'samples_after_ms', 'uint64', { oneof: '_samples_after_ms' }),
    /* @__PURE__ */ describeField(2, 'with_state', 'bool'),
  ],
  create(init?: Partial<ReportRequest>): ReportRequest {
    return { samplesAfterMs: init?.samplesAfterMs, withState: init?.withState ?? false };
  },
  sizeOf: sizeReportRequest,
  encode(m: ReportRequest): Uint8Array {
    const w = beginMessage(sizeReportRequest(m));
    writeReportRequest(m, w);
    return w.take();
  },
  write: writeReportRequest,
  encodeInto(m: ReportRequest, w: WireWriter): void {
    w.reserve(sizeReportRequest(m));
    writeReportRequest(m, w);
  },
  decode(bytes: Uint8Array): ReportRequest {
    const r = new WireReader(bytes);
    return readReportRequest(r, r.end);
  },
};

export interface ReportResponse {
  report: MemberReport | undefined;
  samples: MemberSample[];
  state: ClusterState | undefined;
}

export function sizeReportResponse(m: ReportResponse): number {
  let n = 0;
  if (m.report !== undefined) n += 1 + sizeOfLength(sizeMemberReport(m.report));
  for (const item of m.samples) n += 1 + sizeOfLength(sizeMemberSample(item));
  if (m.state !== undefined) n += 1 + sizeOfLength(sizeClusterState(m.state));
  return n;
}

export function writeReportResponse(m: ReportResponse, w: WireWriter): void {
  if (m.report !== undefined) {
    w.byte(10);
    w.varint32(sizeMemberReport(m.report));
    writeMemberReport(m.report, w);
  }
  for (const item of m.samples) {
    w.byte(18);
    w.varint32(sizeMemberSample(item));
    writeMemberSample(item, w);
  }
  if (m.state !== undefined) {
    w.byte(26);
    w.varint32(sizeClusterState(m.state));
    writeClusterState(m.state, w);
  }
}

export function readReportResponse(r: WireReader, end: number): ReportResponse {
  let report: MemberReport | undefined = undefined;
  const samples: MemberSample[] = [];
  let state: ClusterState | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        report = readMemberReport(r, r.nested(end));
        break;
      case 18:
        samples.push(readMemberSample(r, r.nested(end)));
        break;
      case 26:
        state = readClusterState(r, r.nested(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.ReportResponse', ReportResponse.fields);
    }
  }

  return { report, samples, state };
}

export const ReportResponse: MessageType<ReportResponse> = {
  typeName: 'understudy.v1.ReportResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'report', 'message', { messageType: () => MemberReport }),
    /* @__PURE__ */ describeField(2, 'samples', 'message', { repeated: true, messageType: () => MemberSample }),
    /* @__PURE__ */ describeField(3, 'state', 'message', { messageType: () => ClusterState }),
  ],
  create(init?: Partial<ReportResponse>): ReportResponse {
    return { report: init?.report, samples: init?.samples ?? [], state: init?.state };
  },
  sizeOf: sizeReportResponse,
  encode(m: ReportResponse): Uint8Array {
    const w = beginMessage(sizeReportResponse(m));
    writeReportResponse(m, w);
    return w.take();
  },
  write: writeReportResponse,
  encodeInto(m: ReportResponse, w: WireWriter): void {
    w.reserve(sizeReportResponse(m));
    writeReportResponse(m, w);
  },
  decode(bytes: Uint8Array): ReportResponse {
    const r = new WireReader(bytes);
    return readReportResponse(r, r.end);
  },
};

/** First the machines fail, then the policy changes, then the command is given. */
export interface WhatIfRequest {
  /** members and standbys, by name, id in hexadecimal or registration */
  fail: string[];
  /** all machines of these zones */
  failZones: string[];
  /** the value `default` resets a setting */
  policy: PolicyField[];
  command: WhatIfCommand | undefined;
  ignorePaused: boolean;
}

export function sizeWhatIfRequest(m: WhatIfRequest): number {
  let n = 0;
  for (const item of m.fail) n += 1 + sizeOfString(item);
  for (const item of m.failZones) n += 1 + sizeOfString(item);
  for (const item of m.policy) n += 1 + sizeOfLength(sizePolicyField(item));
  if (m.command !== undefined) n += 1 + sizeOfLength(sizeWhatIfCommand(m.command));
  if (m.ignorePaused) n += 2;
  return n;
}

export function writeWhatIfRequest(m: WhatIfRequest, w: WireWriter): void {
  for (const item of m.fail) {
    w.byte(10);
    w.string(item);
  }
  for (const item of m.failZones) {
    w.byte(18);
    w.string(item);
  }
  for (const item of m.policy) {
    w.byte(26);
    w.varint32(sizePolicyField(item));
    writePolicyField(item, w);
  }
  if (m.command !== undefined) {
    w.byte(34);
    w.varint32(sizeWhatIfCommand(m.command));
    writeWhatIfCommand(m.command, w);
  }
  if (m.ignorePaused) {
    w.byte(40);
    w.bool(m.ignorePaused);
  }
}

export function readWhatIfRequest(r: WireReader, end: number): WhatIfRequest {
  const fail: string[] = [];
  const failZones: string[] = [];
  const policy: PolicyField[] = [];
  let command: WhatIfCommand | undefined = undefined;
  let ignorePaused: boolean = false;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        fail.push(r.string(end));
        break;
      case 18:
        failZones.push(r.string(end));
        break;
      case 26:
        policy.push(readPolicyField(r, r.nested(end)));
        break;
      case 34:
        command = readWhatIfCommand(r, r.nested(end));
        break;
      case 40:
        ignorePaused = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.WhatIfRequest', WhatIfRequest.fields);
    }
  }

  return { fail, failZones, policy, command, ignorePaused };
}

export const WhatIfRequest: MessageType<WhatIfRequest> = {
  typeName: 'understudy.v1.WhatIfRequest',
  fields: [
    /* @__PURE__ */ describeField(1, 'fail', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(2, 'fail_zones', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(3, 'policy', 'message', { repeated: true, messageType: () => PolicyField }),
    /* @__PURE__ */ describeField(4, 'command', 'message', { messageType: () => WhatIfCommand }),
    /* @__PURE__ */ describeField(5, 'ignore_paused', 'bool'),
  ],
  create(init?: Partial<WhatIfRequest>): WhatIfRequest {
    return {
      fail: init?.fail ?? [],
      failZones: init?.failZones ?? [],
      policy: init?.policy ?? [],
      command: init?.command,
      ignorePaused: init?.ignorePaused ?? false,
    };
  },
  sizeOf: sizeWhatIfRequest,
  encode(m: WhatIfRequest): Uint8Array {
    const w = beginMessage(sizeWhatIfRequest(m));
    writeWhatIfRequest(m, w);
    return w.take();
  },
  write: writeWhatIfRequest,
  encodeInto(m: WhatIfRequest, w: WireWriter): void {
    w.reserve(sizeWhatIfRequest(m));
    writeWhatIfRequest(m, w);
  },
  decode(bytes: Uint8Array): WhatIfRequest {
    const r = new WireReader(bytes);
    return readWhatIfRequest(r, r.end);
  },
};

export interface WhatIfCommand {
  /** add, remove, promote, demote, replace, update, drain, cancel-drain, leave, move-leader, approve, remove-standby,
pause or resume */
  type: string;
  /** as in `fail`; for add, the name of the new member */
  machine: string;
  /** for add, replace and update */
  peerUrls: string[];
  /** for add: join, learner, reader or voter; empty: join */
  role: string;
  /** for add, as in AddMemberRequest */
  promote: string;
  /** for add and replace */
  zone: string;
  /** for leave: `timeout_ms` of LeaveRequest */
  waitMs: number;
  /** for replace: the name of the new member */
  name?: string | undefined;
}

export function sizeWhatIfCommand(m: WhatIfCommand): number {
  let n = 0;
  if (m.type !== '') n += 1 + sizeOfString(m.type);
  if (m.machine !== '') n += 1 + sizeOfString(m.machine);
  for (const item of m.peerUrls) n += 1 + sizeOfString(item);
  if (m.role !== '') n += 1 + sizeOfString(m.role);
  if (m.promote !== '') n += 1 + sizeOfString(m.promote);
  if (m.zone !== '') n += 1 + sizeOfString(m.zone);
  if (m.waitMs !== 0) n += 1 + sizeOfUint64(m.waitMs);
  if (m.name !== undefined) n += 1 + sizeOfString(m.name);
  return n;
}

export function writeWhatIfCommand(m: WhatIfCommand, w: WireWriter): void {
  if (m.type !== '') {
    w.byte(10);
    w.string(m.type);
  }
  if (m.machine !== '') {
    w.byte(18);
    w.string(m.machine);
  }
  for (const item of m.peerUrls) {
    w.byte(26);
    w.string(item);
  }
  if (m.role !== '') {
    w.byte(34);
    w.string(m.role);
  }
  if (m.promote !== '') {
    w.byte(42);
    w.string(m.promote);
  }
  if (m.zone !== '') {
    w.byte(50);
    w.string(m.zone);
  }
  if (m.waitMs !== 0) {
    w.byte(56);
    w.uint64(m.waitMs);
  }
  if (m.name !== undefined) {
    w.byte(66);
    w.string(m.name);
  }
}

export function readWhatIfCommand(r: WireReader, end: number): WhatIfCommand {
  let type: string = '';
  let machine: string = '';
  const peerUrls: string[] = [];
  let role: string = '';
  let promote: string = '';
  let zone: string = '';
  let waitMs: number = 0;
  let name: string | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        type = r.string(end);
        break;
      case 18:
        machine = r.string(end);
        break;
      case 26:
        peerUrls.push(r.string(end));
        break;
      case 34:
        role = r.string(end);
        break;
      case 42:
        promote = r.string(end);
        break;
      case 50:
        zone = r.string(end);
        break;
      case 56:
        waitMs = r.uint64(end);
        break;
      case 66:
        name = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.WhatIfCommand', WhatIfCommand.fields);
    }
  }

  return { type, machine, peerUrls, role, promote, zone, waitMs, name };
}

export const WhatIfCommand: MessageType<WhatIfCommand> = {
  typeName: 'understudy.v1.WhatIfCommand',
  fields: [
    /* @__PURE__ */ describeField(1, 'type', 'string'),
    /* @__PURE__ */ describeField(2, 'machine', 'string'),
    /* @__PURE__ */ describeField(3, 'peerURLs', 'string', { localName: 'peerUrls', repeated: true }),
    /* @__PURE__ */ describeField(4, 'role', 'string'),
    /* @__PURE__ */ describeField(5, 'promote', 'string'),
    /* @__PURE__ */ describeField(6, 'zone', 'string'),
    /* @__PURE__ */ describeField(7, 'wait_ms', 'uint64'),
    /* @__PURE__ */ describeField(8, 'name', 'string', { oneof: '_name' }),
  ],
  create(init?: Partial<WhatIfCommand>): WhatIfCommand {
    return {
      type: init?.type ?? '',
      machine: init?.machine ?? '',
      peerUrls: init?.peerUrls ?? [],
      role: init?.role ?? '',
      promote: init?.promote ?? '',
      zone: init?.zone ?? '',
      waitMs: init?.waitMs ?? 0,
      name: init?.name,
    };
  },
  sizeOf: sizeWhatIfCommand,
  encode(m: WhatIfCommand): Uint8Array {
    const w = beginMessage(sizeWhatIfCommand(m));
    writeWhatIfCommand(m, w);
    return w.take();
  },
  write: writeWhatIfCommand,
  encodeInto(m: WhatIfCommand, w: WireWriter): void {
    w.reserve(sizeWhatIfCommand(m));
    writeWhatIfCommand(m, w);
  },
  decode(bytes: Uint8Array): WhatIfCommand {
    const r = new WireReader(bytes);
    return readWhatIfCommand(r, r.end);
  },
};

export interface WhatIfResponse {
  header: ResponseHeader | undefined;
  /** the effect in a sentence or two */
  summary: string;
  /** why the command would be refused; empty: it would be accepted */
  refusal: string;
  /** the first is the cluster as it is now */
  steps: TimelineStep[];
  /** what is still held back after the last step */
  holds: PlanHold[];
  /** of all steps but the first, if there are more */
  lowestTolerance: number;
  losesQuorum: boolean;
  /** on which the times rest */
  assumptions: string[];
  /** absent after a refusal, and without a quorum */
  outcome?: WhatIfOutcome | undefined;
}

export function sizeWhatIfResponse(m: WhatIfResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  if (m.summary !== '') n += 1 + sizeOfString(m.summary);
  if (m.refusal !== '') n += 1 + sizeOfString(m.refusal);
  for (const item of m.steps) n += 1 + sizeOfLength(sizeTimelineStep(item));
  for (const item of m.holds) n += 1 + sizeOfLength(sizePlanHold(item));
  if (m.lowestTolerance !== 0) n += 1 + sizeOfUint64(m.lowestTolerance);
  if (m.losesQuorum) n += 2;
  for (const item of m.assumptions) n += 1 + sizeOfString(item);
  if (m.outcome !== undefined) n += 1 + sizeOfLength(sizeWhatIfOutcome(m.outcome));
  return n;
}

export function writeWhatIfResponse(m: WhatIfResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  if (m.summary !== '') {
    w.byte(18);
    w.string(m.summary);
  }
  if (m.refusal !== '') {
    w.byte(26);
    w.string(m.refusal);
  }
  for (const item of m.steps) {
    w.byte(34);
    w.varint32(sizeTimelineStep(item));
    writeTimelineStep(item, w);
  }
  for (const item of m.holds) {
    w.byte(42);
    w.varint32(sizePlanHold(item));
    writePlanHold(item, w);
  }
  if (m.lowestTolerance !== 0) {
    w.byte(48);
    w.uint64(m.lowestTolerance);
  }
  if (m.losesQuorum) {
    w.byte(56);
    w.bool(m.losesQuorum);
  }
  for (const item of m.assumptions) {
    w.byte(66);
    w.string(item);
  }
  if (m.outcome !== undefined) {
    w.byte(74);
    w.varint32(sizeWhatIfOutcome(m.outcome));
    writeWhatIfOutcome(m.outcome, w);
  }
}

export function readWhatIfResponse(r: WireReader, end: number): WhatIfResponse {
  let header: ResponseHeader | undefined = undefined;
  let summary: string = '';
  let refusal: string = '';
  const steps: TimelineStep[] = [];
  const holds: PlanHold[] = [];
  let lowestTolerance: number = 0;
  let losesQuorum: boolean = false;
  const assumptions: string[] = [];
  let outcome: WhatIfOutcome | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 18:
        summary = r.string(end);
        break;
      case 26:
        refusal = r.string(end);
        break;
      case 34:
        steps.push(readTimelineStep(r, r.nested(end)));
        break;
      case 42:
        holds.push(readPlanHold(r, r.nested(end)));
        break;
      case 48:
        lowestTolerance = r.uint64(end);
        break;
      case 56:
        losesQuorum = r.bool(end);
        break;
      case 66:
        assumptions.push(r.string(end));
        break;
      case 74:
        outcome = readWhatIfOutcome(r, r.nested(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.WhatIfResponse', WhatIfResponse.fields);
    }
  }

  return { header, summary, refusal, steps, holds, lowestTolerance, losesQuorum, assumptions, outcome };
}

export const WhatIfResponse: MessageType<WhatIfResponse> = {
  typeName: 'understudy.v1.WhatIfResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'summary', 'string'),
    /* @__PURE__ */ describeField(3, 'refusal', 'string'),
    /* @__PURE__ */ describeField(4, 'steps', 'message', { repeated: true, messageType: () => TimelineStep }),
    /* @__PURE__ */ describeField(5, 'holds', 'message', { repeated: true, messageType: () => PlanHold }),
    /* @__PURE__ */ describeField(6, 'lowest_tolerance', 'uint64'),
    /* @__PURE__ */ describeField(7, 'loses_quorum', 'bool'),
    /* @__PURE__ */ describeField(8, 'assumptions', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(9, 'outcome', 'message', { oneof: '_outcome', messageType: () => WhatIfOutcome }),
  ],
  create(init?: Partial<WhatIfResponse>): WhatIfResponse {
    return {
      header: init?.header,
      summary: init?.summary ?? '',
      refusal: init?.refusal ?? '',
      steps: init?.steps ?? [],
      holds: init?.holds ?? [],
      lowestTolerance: init?.lowestTolerance ?? 0,
      losesQuorum: init?.losesQuorum ?? false,
      assumptions: init?.assumptions ?? [],
      outcome: init?.outcome,
    };
  },
  sizeOf: sizeWhatIfResponse,
  encode(m: WhatIfResponse): Uint8Array {
    const w = beginMessage(sizeWhatIfResponse(m));
    writeWhatIfResponse(m, w);
    return w.take();
  },
  write: writeWhatIfResponse,
  encodeInto(m: WhatIfResponse, w: WireWriter): void {
    w.reserve(sizeWhatIfResponse(m));
    writeWhatIfResponse(m, w);
  },
  decode(bytes: Uint8Array): WhatIfResponse {
    const r = new WireReader(bytes);
    return readWhatIfResponse(r, r.end);
  },
};

/** The cluster once the leader has finished. Unlike the steps, this assumes that a pause ends and added members start. */
export interface WhatIfOutcome {
  /** their names, sorted */
  voters: string[];
  /** who votes, and the failure tolerance */
  text: string;
  /** what the outcome waits for */
  notes: string[];
  /** what is wrong with the voters, or worse than before */
  warnings: ClusterProblem[];
}

export function sizeWhatIfOutcome(m: WhatIfOutcome): number {
  let n = 0;
  for (const item of m.voters) n += 1 + sizeOfString(item);
  if (m.text !== '') n += 1 + sizeOfString(m.text);
  for (const item of m.notes) n += 1 + sizeOfString(item);
  for (const item of m.warnings) n += 1 + sizeOfLength(sizeClusterProblem(item));
  return n;
}

export function writeWhatIfOutcome(m: WhatIfOutcome, w: WireWriter): void {
  for (const item of m.voters) {
    w.byte(10);
    w.string(item);
  }
  if (m.text !== '') {
    w.byte(18);
    w.string(m.text);
  }
  for (const item of m.notes) {
    w.byte(26);
    w.string(item);
  }
  for (const item of m.warnings) {
    w.byte(34);
    w.varint32(sizeClusterProblem(item));
    writeClusterProblem(item, w);
  }
}

export function readWhatIfOutcome(r: WireReader, end: number): WhatIfOutcome {
  const voters: string[] = [];
  let text: string = '';
  const notes: string[] = [];
  const warnings: ClusterProblem[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        voters.push(r.string(end));
        break;
      case 18:
        text = r.string(end);
        break;
      case 26:
        notes.push(r.string(end));
        break;
      case 34:
        warnings.push(readClusterProblem(r, r.nested(end)));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.WhatIfOutcome', WhatIfOutcome.fields);
    }
  }

  return { voters, text, notes, warnings };
}

export const WhatIfOutcome: MessageType<WhatIfOutcome> = {
  typeName: 'understudy.v1.WhatIfOutcome',
  fields: [
    /* @__PURE__ */ describeField(1, 'voters', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(2, 'text', 'string'),
    /* @__PURE__ */ describeField(3, 'notes', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(4, 'warnings', 'message', { repeated: true, messageType: () => ClusterProblem }),
  ],
  create(init?: Partial<WhatIfOutcome>): WhatIfOutcome {
    return {
      voters: init?.voters ?? [],
      text: init?.text ?? '',
      notes: init?.notes ?? [],
      warnings: init?.warnings ?? [],
    };
  },
  sizeOf: sizeWhatIfOutcome,
  encode(m: WhatIfOutcome): Uint8Array {
    const w = beginMessage(sizeWhatIfOutcome(m));
    writeWhatIfOutcome(m, w);
    return w.take();
  },
  write: writeWhatIfOutcome,
  encodeInto(m: WhatIfOutcome, w: WireWriter): void {
    w.reserve(sizeWhatIfOutcome(m));
    writeWhatIfOutcome(m, w);
  },
  decode(bytes: Uint8Array): WhatIfOutcome {
    const r = new WireReader(bytes);
    return readWhatIfOutcome(r, r.end);
  },
};

export interface TimelineStep {
  /** from now */
  afterMs: number;
  /** now, failure, election, policy, command, in-sync, no-quorum, or an action */
  type: string;
  /** what happens, and why */
  text: string;
  /** after this step, as are the following */
  failureTolerance: number;
  voters: number;
  answeringVoters: number;
  /** all members, and the standbys that take part; none in ClusterState */
  machines: TimelineMachine[];
  /** it follows a copy without an estimate, so after_ms is only the earliest time */
  isTimeUnknown?: boolean | undefined;
}

export function sizeTimelineStep(m: TimelineStep): number {
  let n = 0;
  if (m.afterMs !== 0) n += 1 + sizeOfUint64(m.afterMs);
  if (m.type !== '') n += 1 + sizeOfString(m.type);
  if (m.text !== '') n += 1 + sizeOfString(m.text);
  if (m.failureTolerance !== 0) n += 1 + sizeOfUint64(m.failureTolerance);
  if (m.voters !== 0) n += 1 + sizeOfUint64(m.voters);
  if (m.answeringVoters !== 0) n += 1 + sizeOfUint64(m.answeringVoters);
  for (const item of m.machines) n += 1 + sizeOfLength(sizeTimelineMachine(item));
  if (m.isTimeUnknown !== undefined) n += 2;
  return n;
}

export function writeTimelineStep(m: TimelineStep, w: WireWriter): void {
  if (m.afterMs !== 0) {
    w.byte(8);
    w.uint64(m.afterMs);
  }
  if (m.type !== '') {
    w.byte(18);
    w.string(m.type);
  }
  if (m.text !== '') {
    w.byte(26);
    w.string(m.text);
  }
  if (m.failureTolerance !== 0) {
    w.byte(32);
    w.uint64(m.failureTolerance);
  }
  if (m.voters !== 0) {
    w.byte(40);
    w.uint64(m.voters);
  }
  if (m.answeringVoters !== 0) {
    w.byte(48);
    w.uint64(m.answeringVoters);
  }
  for (const item of m.machines) {
    w.byte(58);
    w.varint32(sizeTimelineMachine(item));
    writeTimelineMachine(item, w);
  }
  if (m.isTimeUnknown !== undefined) {
    w.byte(64);
    w.bool(m.isTimeUnknown);
  }
}

export function readTimelineStep(r: WireReader, end: number): TimelineStep {
  let afterMs: number = 0;
  let type: string = '';
  let text: string = '';
  let failureTolerance: number = 0;
  let voters: number = 0;
  let answeringVoters: number = 0;
  const machines: TimelineMachine[] = [];
  let isTimeUnknown: boolean | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        afterMs = r.uint64(end);
        break;
      case 18:
        type = r.string(end);
        break;
      case 26:
        text = r.string(end);
        break;
      case 32:
        failureTolerance = r.uint64(end);
        break;
      case 40:
        voters = r.uint64(end);
        break;
      case 48:
        answeringVoters = r.uint64(end);
        break;
      case 58:
        machines.push(readTimelineMachine(r, r.nested(end)));
        break;
      case 64:
        isTimeUnknown = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.TimelineStep', TimelineStep.fields);
    }
  }

  return { afterMs, type, text, failureTolerance, voters, answeringVoters, machines, isTimeUnknown };
}

export const TimelineStep: MessageType<TimelineStep> = {
  typeName: 'understudy.v1.TimelineStep',
  fields: [
    /* @__PURE__ */ describeField(1, 'after_ms', 'uint64'),
    /* @__PURE__ */ describeField(2, 'type', 'string'),
    /* @__PURE__ */ describeField(3, 'text', 'string'),
    /* @__PURE__ */ describeField(4, 'failure_tolerance', 'uint64'),
    /* @__PURE__ */ describeField(5, 'voters', 'uint64'),
    /* @__PURE__ */ describeField(6, 'answering_voters', 'uint64'),
    /* @__PURE__ */ describeField(7, 'machines', 'message', { repeated: true, messageType: () => TimelineMachine }),
    /* @__PURE__ */ describeField(8, 'is_time_unknown', 'bool', { oneof: '_is_time_unknown' }),
  ],
  create(init?: Partial<TimelineStep>): TimelineStep {
    return {
      afterMs: init?.afterMs ?? 0,
      type: init?.type ?? '',
      text: init?.text ?? '',
      failureTolerance: init?.failureTolerance ?? 0,
      voters: init?.voters ?? 0,
      answeringVoters: init?.answeringVoters ?? 0,
      machines: init?.machines ?? [],
      isTimeUnknown: init?.isTimeUnknown,
    };
  },
  sizeOf: sizeTimelineStep,
  encode(m: TimelineStep): Uint8Array {
    const w = beginMessage(sizeTimelineStep(m));
    writeTimelineStep(m, w);
    return w.take();
  },
  write: writeTimelineStep,
  encodeInto(m: TimelineStep, w: WireWriter): void {
    w.reserve(sizeTimelineStep(m));
    writeTimelineStep(m, w);
  },
  decode(bytes: Uint8Array): TimelineStep {
    const r = new WireReader(bytes);
    return readTimelineStep(r, r.end);
  },
};

export interface TimelineMachine {
  /** the same in all steps: the id in hexadecimal or the registration that the machine has now; or `new` */
  key: string;
  name: string;
  /** leader, voter, learner, reader or standby */
  role: string;
  zone: string;
  up: boolean;
}

export function sizeTimelineMachine(m: TimelineMachine): number {
  let n = 0;
  if (m.key !== '') n += 1 + sizeOfString(m.key);
  if (m.name !== '') n += 1 + sizeOfString(m.name);
  if (m.role !== '') n += 1 + sizeOfString(m.role);
  if (m.zone !== '') n += 1 + sizeOfString(m.zone);
  if (m.up) n += 2;
  return n;
}

export function writeTimelineMachine(m: TimelineMachine, w: WireWriter): void {
  if (m.key !== '') {
    w.byte(10);
    w.string(m.key);
  }
  if (m.name !== '') {
    w.byte(18);
    w.string(m.name);
  }
  if (m.role !== '') {
    w.byte(26);
    w.string(m.role);
  }
  if (m.zone !== '') {
    w.byte(34);
    w.string(m.zone);
  }
  if (m.up) {
    w.byte(40);
    w.bool(m.up);
  }
}

export function readTimelineMachine(r: WireReader, end: number): TimelineMachine {
  let key: string = '';
  let name: string = '';
  let role: string = '';
  let zone: string = '';
  let up: boolean = false;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        key = r.string(end);
        break;
      case 18:
        name = r.string(end);
        break;
      case 26:
        role = r.string(end);
        break;
      case 34:
        zone = r.string(end);
        break;
      case 40:
        up = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.TimelineMachine', TimelineMachine.fields);
    }
  }

  return { key, name, role, zone, up };
}

export const TimelineMachine: MessageType<TimelineMachine> = {
  typeName: 'understudy.v1.TimelineMachine',
  fields: [
    /* @__PURE__ */ describeField(1, 'key', 'string'),
    /* @__PURE__ */ describeField(2, 'name', 'string'),
    /* @__PURE__ */ describeField(3, 'role', 'string'),
    /* @__PURE__ */ describeField(4, 'zone', 'string'),
    /* @__PURE__ */ describeField(5, 'up', 'bool'),
  ],
  create(init?: Partial<TimelineMachine>): TimelineMachine {
    return {
      key: init?.key ?? '',
      name: init?.name ?? '',
      role: init?.role ?? '',
      zone: init?.zone ?? '',
      up: init?.up ?? false,
    };
  },
  sizeOf: sizeTimelineMachine,
  encode(m: TimelineMachine): Uint8Array {
    const w = beginMessage(sizeTimelineMachine(m));
    writeTimelineMachine(m, w);
    return w.take();
  },
  write: writeTimelineMachine,
  encodeInto(m: TimelineMachine, w: WireWriter): void {
    w.reserve(sizeTimelineMachine(m));
    writeTimelineMachine(m, w);
  },
  decode(bytes: Uint8Array): TimelineMachine {
    const r = new WireReader(bytes);
    return readTimelineMachine(r, r.end);
  },
};

export type WhoAmIRequest = Record<never, never>;

export function sizeWhoAmIRequest(_m: WhoAmIRequest): number {
  return 0;
}

export function writeWhoAmIRequest(_m: WhoAmIRequest, _w: WireWriter): void {}

export function readWhoAmIRequest(r: WireReader, end: number): WhoAmIRequest {
  while (r.pos < end) {
    const tag = r.tag(end);
    r.unexpected(tag, end, 'understudy.v1.WhoAmIRequest', WhoAmIRequest.fields);
  }

  return {};
}

export const WhoAmIRequest: MessageType<WhoAmIRequest> = {
  typeName: 'understudy.v1.WhoAmIRequest',
  fields: [],
  create(): WhoAmIRequest {
    return {};
  },
  sizeOf: sizeWhoAmIRequest,
  encode(m: WhoAmIRequest): Uint8Array {
    const w = beginMessage(sizeWhoAmIRequest(m));
    writeWhoAmIRequest(m, w);
    return w.take();
  },
  write: writeWhoAmIRequest,
  encodeInto(m: WhoAmIRequest, w: WireWriter): void {
    w.reserve(sizeWhoAmIRequest(m));
    writeWhoAmIRequest(m, w);
  },
  decode(bytes: Uint8Array): WhoAmIRequest {
    const r = new WireReader(bytes);
    return readWhoAmIRequest(r, r.end);
  },
};

export interface WhoAmIResponse {
  header: ResponseHeader | undefined;
  authEnabled: boolean;
  /** empty if authentication is off */
  user: string;
  roles: string[];
  /** it may do everything: it has the role root, or authentication is off */
  admin: boolean;
  /** of all its roles; for an admin, one for all keys */
  permissions: Permission[];
}

export function sizeWhoAmIResponse(m: WhoAmIResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  if (m.authEnabled) n += 2;
  if (m.user !== '') n += 1 + sizeOfString(m.user);
  for (const item of m.roles) n += 1 + sizeOfString(item);
  if (m.admin) n += 2;
  for (const item of m.permissions) n += 1 + sizeOfLength(sizePermission(item));
  return n;
}

export function writeWhoAmIResponse(m: WhoAmIResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  if (m.authEnabled) {
    w.byte(16);
    w.bool(m.authEnabled);
  }
  if (m.user !== '') {
    w.byte(26);
    w.string(m.user);
  }
  for (const item of m.roles) {
    w.byte(34);
    w.string(item);
  }
  if (m.admin) {
    w.byte(40);
    w.bool(m.admin);
  }
  for (const item of m.permissions) {
    w.byte(50);
    w.varint32(sizePermission(item));
    writePermission(item, w);
  }
}

export function readWhoAmIResponse(r: WireReader, end: number): WhoAmIResponse {
  let header: ResponseHeader | undefined = undefined;
  let authEnabled: boolean = false;
  let user: string = '';
  const roles: string[] = [];
  let admin: boolean = false;
  const permissions: Permission[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 16:
        authEnabled = r.bool(end);
        break;
      case 26:
        user = r.string(end);
        break;
      case 34:
        roles.push(r.string(end));
        break;
      case 40:
        admin = r.bool(end);
        break;
      case 50:
        permissions.push(readPermission(r, r.nested(end)));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.WhoAmIResponse', WhoAmIResponse.fields);
    }
  }

  return { header, authEnabled, user, roles, admin, permissions };
}

export const WhoAmIResponse: MessageType<WhoAmIResponse> = {
  typeName: 'understudy.v1.WhoAmIResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'auth_enabled', 'bool'),
    /* @__PURE__ */ describeField(3, 'user', 'string'),
    /* @__PURE__ */ describeField(4, 'roles', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(5, 'admin', 'bool'),
    /* @__PURE__ */ describeField(6, 'permissions', 'message', { repeated: true, messageType: () => Permission }),
  ],
  create(init?: Partial<WhoAmIResponse>): WhoAmIResponse {
    return {
      header: init?.header,
      authEnabled: init?.authEnabled ?? false,
      user: init?.user ?? '',
      roles: init?.roles ?? [],
      admin: init?.admin ?? false,
      permissions: init?.permissions ?? [],
    };
  },
  sizeOf: sizeWhoAmIResponse,
  encode(m: WhoAmIResponse): Uint8Array {
    const w = beginMessage(sizeWhoAmIResponse(m));
    writeWhoAmIResponse(m, w);
    return w.take();
  },
  write: writeWhoAmIResponse,
  encodeInto(m: WhoAmIResponse, w: WireWriter): void {
    w.reserve(sizeWhoAmIResponse(m));
    writeWhoAmIResponse(m, w);
  },
  decode(bytes: Uint8Array): WhoAmIResponse {
    const r = new WireReader(bytes);
    return readWhoAmIResponse(r, r.end);
  },
};

export type MigrationStatusRequest = Record<never, never>;

export function sizeMigrationStatusRequest(_m: MigrationStatusRequest): number {
  return 0;
}

export function writeMigrationStatusRequest(_m: MigrationStatusRequest, _w: WireWriter): void {}

export function readMigrationStatusRequest(r: WireReader, end: number): MigrationStatusRequest {
  while (r.pos < end) {
    const tag = r.tag(end);
    r.unexpected(tag, end, 'understudy.v1.MigrationStatusRequest', MigrationStatusRequest.fields);
  }

  return {};
}

export const MigrationStatusRequest: MessageType<MigrationStatusRequest> = {
  typeName: 'understudy.v1.MigrationStatusRequest',
  fields: [],
  create(): MigrationStatusRequest {
    return {};
  },
  sizeOf: sizeMigrationStatusRequest,
  encode(m: MigrationStatusRequest): Uint8Array {
    const w = beginMessage(sizeMigrationStatusRequest(m));
    writeMigrationStatusRequest(m, w);
    return w.take();
  },
  write: writeMigrationStatusRequest,
  encodeInto(m: MigrationStatusRequest, w: WireWriter): void {
    w.reserve(sizeMigrationStatusRequest(m));
    writeMigrationStatusRequest(m, w);
  },
  decode(bytes: Uint8Array): MigrationStatusRequest {
    const r = new WireReader(bytes);
    return readMigrationStatusRequest(r, r.end);
  },
};

export interface MigrationStatusResponse {
  header: ResponseHeader | undefined;
  /** absent if there never was a migration */
  status: MigrationStatus | undefined;
  /** of the member that answers */
  maxRequestBytes: number;
  /** The member refuses clients. With --await-migration it does so before there is a status. */
  closed?: boolean | undefined;
  /** Only in the answer to a claim. Each password hash is replaced by its SHA-256. */
  pinnedUsers?: MigratedUsers | undefined;
}

export function sizeMigrationStatusResponse(m: MigrationStatusResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  if (m.status !== undefined) n += 1 + sizeOfLength(sizeMigrationStatus(m.status));
  if (m.maxRequestBytes !== 0) n += 1 + sizeOfInt64(m.maxRequestBytes);
  if (m.closed !== undefined) n += 2;
  if (m.pinnedUsers !== undefined) n += 1 + sizeOfLength(sizeMigratedUsers(m.pinnedUsers));
  return n;
}

export function writeMigrationStatusResponse(m: MigrationStatusResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  if (m.status !== undefined) {
    w.byte(18);
    w.varint32(sizeMigrationStatus(m.status));
    writeMigrationStatus(m.status, w);
  }
  if (m.maxRequestBytes !== 0) {
    w.byte(24);
    w.int64(m.maxRequestBytes);
  }
  if (m.closed !== undefined) {
    w.byte(32);
    w.bool(m.closed);
  }
  if (m.pinnedUsers !== undefined) {
    w.byte(42);
    w.varint32(sizeMigratedUsers(m.pinnedUsers));
    writeMigratedUsers(m.pinnedUsers, w);
  }
}

export function readMigrationStatusResponse(r: WireReader, end: number): MigrationStatusResponse {
  let header: ResponseHeader | undefined = undefined;
  let status: MigrationStatus | undefined = undefined;
  let maxRequestBytes: number = 0;
  let closed: boolean | undefined = undefined;
  let pinnedUsers: MigratedUsers | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 18:
        status = readMigrationStatus(r, r.nested(end));
        break;
      case 24:
        maxRequestBytes = r.int64(end);
        break;
      case 32:
        closed = r.bool(end);
        break;
      case 42:
        pinnedUsers = readMigratedUsers(r, r.nested(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.MigrationStatusResponse', MigrationStatusResponse.fields);
    }
  }

  return { header, status, maxRequestBytes, closed, pinnedUsers };
}

export const MigrationStatusResponse: MessageType<MigrationStatusResponse> = {
  typeName: 'understudy.v1.MigrationStatusResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'status', 'message', { messageType: () => MigrationStatus }),
    /* @__PURE__ */ describeField(3, 'max_request_bytes', 'int64'),
    /* @__PURE__ */ describeField(4, 'closed', 'bool', { oneof: '_closed' }),
    /* @__PURE__ */ describeField(5, 'pinned_users', 'message', {
      oneof: '_pinned_users',
      messageType: () => MigratedUsers,
    }),
  ],
  create(init?: Partial<MigrationStatusResponse>): MigrationStatusResponse {
    return {
      header: init?.header,
      status: init?.status,
      maxRequestBytes: init?.maxRequestBytes ?? 0,
      closed: init?.closed,
      pinnedUsers: init?.pinnedUsers,
    };
  },
  sizeOf: sizeMigrationStatusResponse,
  encode(m: MigrationStatusResponse): Uint8Array {
    const w = beginMessage(sizeMigrationStatusResponse(m));
    writeMigrationStatusResponse(m, w);
    return w.take();
  },
  write: writeMigrationStatusResponse,
  encodeInto(m: MigrationStatusResponse, w: WireWriter): void {
    w.reserve(sizeMigrationStatusResponse(m));
    writeMigrationStatusResponse(m, w);
  },
  decode(bytes: Uint8Array): MigrationStatusResponse {
    const r = new WireReader(bytes);
    return readMigrationStatusResponse(r, r.end);
  },
};

export interface MigrationStatus {
  /** copying, following, fenced, proven, open or aborted. Clients are refused in all but open. */
  phase: string;
  /** One line for people. */
  summary: string;
  /** In hexadecimal. */
  sourceClusterId: string;
  sourceEndpoints: string[];
  /** The last one that this cluster has whole. */
  revision: number;
  /** How many positions of the revision after it are taken. */
  nextSub: number;
  /** As ctl reported it last. */
  sourceRevision: number;
  /** Who runs the migration; empty if that ctl has ended. */
  driver: string;
  /** What it was started for: follow, cutover or abort. */
  intent: string;
  /** Since its last step, by the clocks of two members. It takes one every second. */
  silentMs: number;
  session: string;
  /** Of the last step of the session. */
  sequence: number;
  /** In the phases proven and open; without users. */
  proof: MigrationProof | undefined;
}

export function sizeMigrationStatus(m: MigrationStatus): number {
  let n = 0;
  if (m.phase !== '') n += 1 + sizeOfString(m.phase);
  if (m.summary !== '') n += 1 + sizeOfString(m.summary);
  if (m.sourceClusterId !== '') n += 1 + sizeOfString(m.sourceClusterId);
  for (const item of m.sourceEndpoints) n += 1 + sizeOfString(item);
  if (m.revision !== 0) n += 1 + sizeOfInt64(m.revision);
  if (m.nextSub !== 0) n += 1 + sizeOfUint32(m.nextSub);
  if (m.sourceRevision !== 0) n += 1 + sizeOfInt64(m.sourceRevision);
  if (m.driver !== '') n += 1 + sizeOfString(m.driver);
  if (m.intent !== '') n += 1 + sizeOfString(m.intent);
  if (m.silentMs !== 0) n += 1 + sizeOfInt64(m.silentMs);
  if (m.session !== '') n += 1 + sizeOfString(m.session);
  if (m.sequence !== 0) n += 1 + sizeOfInt64(m.sequence);
  if (m.proof !== undefined) n += 1 + sizeOfLength(sizeMigrationProof(m.proof));
  return n;
}

export function writeMigrationStatus(m: MigrationStatus, w: WireWriter): void {
  if (m.phase !== '') {
    w.byte(10);
    w.string(m.phase);
  }
  if (m.summary !== '') {
    w.byte(18);
    w.string(m.summary);
  }
  if (m.sourceClusterId !== '') {
    w.byte(26);
    w.string(m.sourceClusterId);
  }
  for (const item of m.sourceEndpoints) {
    w.byte(34);
    w.string(item);
  }
  if (m.revision !== 0) {
    w.byte(40);
    w.int64(m.revision);
  }
  if (m.nextSub !== 0) {
    w.byte(48);
    w.uint32(m.nextSub);
  }
  if (m.sourceRevision !== 0) {
    w.byte(56);
    w.int64(m.sourceRevision);
  }
  if (m.driver !== '') {
    w.byte(66);
    w.string(m.driver);
  }
  if (m.intent !== '') {
    w.byte(74);
    w.string(m.intent);
  }
  if (m.silentMs !== 0) {
    w.byte(80);
    w.int64(m.silentMs);
  }
  if (m.session !== '') {
    w.byte(90);
    w.string(m.session);
  }
  if (m.sequence !== 0) {
    w.byte(96);
    w.int64(m.sequence);
  }
  if (m.proof !== undefined) {
    w.byte(106);
    w.varint32(sizeMigrationProof(m.proof));
    writeMigrationProof(m.proof, w);
  }
}

export function readMigrationStatus(r: WireReader, end: number): MigrationStatus {
  let phase: string = '';
  let summary: string = '';
  let sourceClusterId: string = '';
  const sourceEndpoints: string[] = [];
  let revision: number = 0;
  let nextSub: number = 0;
  let sourceRevision: number = 0;
  let driver: string = '';
  let intent: string = '';
  let silentMs: number = 0;
  let session: string = '';
  let sequence: number = 0;
  let proof: MigrationProof | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        phase = r.string(end);
        break;
      case 18:
        summary = r.string(end);
        break;
      case 26:
        sourceClusterId = r.string(end);
        break;
      case 34:
        sourceEndpoints.push(r.string(end));
        break;
      case 40:
        revision = r.int64(end);
        break;
      case 48:
        nextSub = r.uint32(end);
        break;
      case 56:
        sourceRevision = r.int64(end);
        break;
      case 66:
        driver = r.string(end);
        break;
      case 74:
        intent = r.string(end);
        break;
      case 80:
        silentMs = r.int64(end);
        break;
      case 90:
        session = r.string(end);
        break;
      case 96:
        sequence = r.int64(end);
        break;
      case 106:
        proof = readMigrationProof(r, r.nested(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.MigrationStatus', MigrationStatus.fields);
    }
  }

  return {
    phase,
    summary,
    sourceClusterId,
    sourceEndpoints,
    revision,
    nextSub,
    sourceRevision,
    driver,
    intent,
    silentMs,
    session,
    sequence,
    proof,
  };
}

export const MigrationStatus: MessageType<MigrationStatus> = {
  typeName: 'understudy.v1.MigrationStatus',
  fields: [
    /* @__PURE__ */ describeField(1, 'phase', 'string'),
    /* @__PURE__ */ describeField(2, 'summary', 'string'),
    /* @__PURE__ */ describeField(3, 'source_cluster_id', 'string'),
    /* @__PURE__ */ describeField(4, 'source_endpoints', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(5, 'revision', 'int64'),
    /* @__PURE__ */ describeField(6, 'next_sub', 'uint32'),
    /* @__PURE__ */ describeField(7, 'source_revision', 'int64'),
    /* @__PURE__ */ describeField(8, 'driver', 'string'),
    /* @__PURE__ */ describeField(9, 'intent', 'string'),
    /* @__PURE__ */ describeField(10, 'silent_ms', 'int64'),
    /* @__PURE__ */ describeField(11, 'session', 'string'),
    /* @__PURE__ */ describeField(12, 'sequence', 'int64'),
    /* @__PURE__ */ describeField(13, 'proof', 'message', { messageType: () => MigrationProof }),
  ],
  create(init?: Partial<MigrationStatus>): MigrationStatus {
    return {
      phase: init?.phase ?? '',
      summary: init?.summary ?? '',
      sourceClusterId: init?.sourceClusterId ?? '',
      sourceEndpoints: init?.sourceEndpoints ?? [],
      revision: init?.revision ?? 0,
      nextSub: init?.nextSub ?? 0,
      sourceRevision: init?.sourceRevision ?? 0,
      driver: init?.driver ?? '',
      intent: init?.intent ?? '',
      silentMs: init?.silentMs ?? 0,
      session: init?.session ?? '',
      sequence: init?.sequence ?? 0,
      proof: init?.proof,
    };
  },
  sizeOf: sizeMigrationStatus,
  encode(m: MigrationStatus): Uint8Array {
    const w = beginMessage(sizeMigrationStatus(m));
    writeMigrationStatus(m, w);
    return w.take();
  },
  write: writeMigrationStatus,
  encodeInto(m: MigrationStatus, w: WireWriter): void {
    w.reserve(sizeMigrationStatus(m));
    writeMigrationStatus(m, w);
  },
  decode(bytes: Uint8Array): MigrationStatus {
    const r = new WireReader(bytes);
    return readMigrationStatus(r, r.end);
  },
};

export interface MigrationStepRequest {
  /** Chosen at random by each ctl. Only the session of the last claim may take steps. */
  session: string;
  /** Rises with each step of the session; a step that comes again is not taken again. */
  sequence: number;
  /** 0: no news. */
  sourceRevision: number;
  /** Set by the member. */
  atMs: number;
  claim?: MigrationClaim | undefined;
  history?: MigratedHistory | undefined;
  leases?: MigratedLeases | undefined;
  proof?: MigrationProof | undefined;
  /** following, fenced or open */
  phase?: string | undefined;
  /** ctl ends */
  release?: boolean | undefined;
  /** With the phase fenced: etcd's users from before the fence, to be stored. Ignored before cluster version 5. */
  pinnedUsers?: MigratedUsers | undefined;
}

export function sizeMigrationStepRequest(m: MigrationStepRequest): number {
  let n = 0;
  if (m.session !== '') n += 1 + sizeOfString(m.session);
  if (m.sequence !== 0) n += 1 + sizeOfInt64(m.sequence);
  if (m.sourceRevision !== 0) n += 1 + sizeOfInt64(m.sourceRevision);
  if (m.atMs !== 0) n += 1 + sizeOfInt64(m.atMs);
  if (m.claim !== undefined) n += 1 + sizeOfLength(sizeMigrationClaim(m.claim));
  if (m.history !== undefined) n += 1 + sizeOfLength(sizeMigratedHistory(m.history));
  if (m.leases !== undefined) n += 1 + sizeOfLength(sizeMigratedLeases(m.leases));
  if (m.proof !== undefined) n += 1 + sizeOfLength(sizeMigrationProof(m.proof));
  if (m.phase !== undefined) n += 1 + sizeOfString(m.phase);
  if (m.release !== undefined) n += 2;
  if (m.pinnedUsers !== undefined) n += 1 + sizeOfLength(sizeMigratedUsers(m.pinnedUsers));
  return n;
}

export function writeMigrationStepRequest(m: MigrationStepRequest, w: WireWriter): void {
  if (m.session !== '') {
    w.byte(10);
    w.string(m.session);
  }
  if (m.sequence !== 0) {
    w.byte(16);
    w.int64(m.sequence);
  }
  if (m.sourceRevision !== 0) {
    w.byte(24);
    w.int64(m.sourceRevision);
  }
  if (m.atMs !== 0) {
    w.byte(32);
    w.int64(m.atMs);
  }
  if (m.claim !== undefined) {
    w.byte(42);
    w.varint32(sizeMigrationClaim(m.claim));
    writeMigrationClaim(m.claim, w);
  }
  if (m.history !== undefined) {
    w.byte(50);
    w.varint32(sizeMigratedHistory(m.history));
    writeMigratedHistory(m.history, w);
  }
  if (m.leases !== undefined) {
    w.byte(58);
    w.varint32(sizeMigratedLeases(m.leases));
    writeMigratedLeases(m.leases, w);
  }
  if (m.proof !== undefined) {
    w.byte(66);
    w.varint32(sizeMigrationProof(m.proof));
    writeMigrationProof(m.proof, w);
  }
  if (m.phase !== undefined) {
    w.byte(74);
    w.string(m.phase);
  }
  if (m.release !== undefined) {
    w.byte(80);
    w.bool(m.release);
  }
  if (m.pinnedUsers !== undefined) {
    w.byte(90);
    w.varint32(sizeMigratedUsers(m.pinnedUsers));
    writeMigratedUsers(m.pinnedUsers, w);
  }
}

export function readMigrationStepRequest(r: WireReader, end: number): MigrationStepRequest {
  let session: string = '';
  let sequence: number = 0;
  let sourceRevision: number = 0;
  let atMs: number = 0;
  let claim: MigrationClaim | undefined = undefined;
  let history: MigratedHistory | undefined = undefined;
  let leases: MigratedLeases | undefined = undefined;
  let proof: MigrationProof | undefined = undefined;
  let phase: string | undefined = undefined;
  let release: boolean | undefined = undefined;
  let pinnedUsers: MigratedUsers | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        session = r.string(end);
        break;
      case 16:
        sequence = r.int64(end);
        break;
      case 24:
        sourceRevision = r.int64(end);
        break;
      case 32:
        atMs = r.int64(end);
        break;
      case 42:
        claim = readMigrationClaim(r, r.nested(end));
        history = undefined;
        leases = undefined;
        proof = undefined;
        phase = undefined;
        release = undefined;
        break;
      case 50:
        history = readMigratedHistory(r, r.nested(end));
        claim = undefined;
        leases = undefined;
        proof = undefined;
        phase = undefined;
        release = undefined;
        break;
      case 58:
        leases = readMigratedLeases(r, r.nested(end));
        claim = undefined;
        history = undefined;
        proof = undefined;
        phase = undefined;
        release = undefined;
        break;
      case 66:
        proof = readMigrationProof(r, r.nested(end));
        claim = undefined;
        history = undefined;
        leases = undefined;
        phase = undefined;
        release = undefined;
        break;
      case 74:
        phase = r.string(end);
        claim = undefined;
        history = undefined;
        leases = undefined;
        proof = undefined;
        release = undefined;
        break;
      case 80:
        release = r.bool(end);
        claim = undefined;
        history = undefined;
        leases = undefined;
        proof = undefined;
        phase = undefined;
        break;
      case 90:
        pinnedUsers = readMigratedUsers(r, r.nested(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.MigrationStepRequest', MigrationStepRequest.fields);
    }
  }

  return { session, sequence, sourceRevision, atMs, claim, history, leases, proof, phase, release, pinnedUsers };
}

export const MigrationStepRequest: MessageType<MigrationStepRequest> = {
  typeName: 'understudy.v1.MigrationStepRequest',
  fields: [
    /* @__PURE__ */ describeField(1, 'session', 'string'),
    /* @__PURE__ */ describeField(2, 'sequence', 'int64'),
    /* @__PURE__ */ describeField(3, 'source_revision', 'int64'),
    /* @__PURE__ */ describeField(4, 'at_ms', 'int64'),
    /* @__PURE__ */ describeField(5, 'claim', 'message', { oneof: 'step', messageType: () => MigrationClaim }),
    /* @__PURE__ */ describeField(6, 'history', 'message', { oneof: 'step', messageType: () => MigratedHistory }),
    /* @__PURE__ */ describeField(7, 'leases', 'message', { oneof: 'step', messageType: () => MigratedLeases }),
    /* @__PURE__ */ describeField(8, 'proof', 'message', { oneof: 'step', messageType: () => MigrationProof }),
    /* @__PURE__ */ describeField(9, 'phase', 'string', { oneof: 'step' }),
    /* @__PURE__ */ describeField(10, 'release', 'bool', { oneof: 'step' }),
    /* @__PURE__ */ describeField(11, 'pinned_users', 'message', {
      oneof: '_pinned_users',
      messageType: () => MigratedUsers,
    }),
  ],
  create(init?: Partial<MigrationStepRequest>): MigrationStepRequest {
    return {
      session: init?.session ?? '',
      sequence: init?.sequence ?? 0,
      sourceRevision: init?.sourceRevision ?? 0,
      atMs: init?.atMs ?? 0,
      claim: init?.claim,
      history: init?.history,
      leases: init?.leases,
      proof: init?.proof,
      phase: init?.phase,
      release: init?.release,
      pinnedUsers: init?.pinnedUsers,
    };
  },
  sizeOf: sizeMigrationStepRequest,
  encode(m: MigrationStepRequest): Uint8Array {
    const w = beginMessage(sizeMigrationStepRequest(m));
    writeMigrationStepRequest(m, w);
    return w.take();
  },
  write: writeMigrationStepRequest,
  encodeInto(m: MigrationStepRequest, w: WireWriter): void {
    w.reserve(sizeMigrationStepRequest(m));
    writeMigrationStepRequest(m, w);
  },
  decode(bytes: Uint8Array): MigrationStepRequest {
    const r = new WireReader(bytes);
    return readMigrationStepRequest(r, r.end);
  },
};

/** Begins the migration, or takes it over. */
export interface MigrationClaim {
  /** follow, cutover or abort */
  intent: string;
  /** refused if another one has claimed since */
  previousSession: string;
  driver: string;
  sourceClusterId: string;
  sourceEndpoints: string[];
}

export function sizeMigrationClaim(m: MigrationClaim): number {
  let n = 0;
  if (m.intent !== '') n += 1 + sizeOfString(m.intent);
  if (m.previousSession !== '') n += 1 + sizeOfString(m.previousSession);
  if (m.driver !== '') n += 1 + sizeOfString(m.driver);
  if (m.sourceClusterId !== '') n += 1 + sizeOfString(m.sourceClusterId);
  for (const item of m.sourceEndpoints) n += 1 + sizeOfString(item);
  return n;
}

export function writeMigrationClaim(m: MigrationClaim, w: WireWriter): void {
  if (m.intent !== '') {
    w.byte(10);
    w.string(m.intent);
  }
  if (m.previousSession !== '') {
    w.byte(18);
    w.string(m.previousSession);
  }
  if (m.driver !== '') {
    w.byte(26);
    w.string(m.driver);
  }
  if (m.sourceClusterId !== '') {
    w.byte(34);
    w.string(m.sourceClusterId);
  }
  for (const item of m.sourceEndpoints) {
    w.byte(42);
    w.string(item);
  }
}

export function readMigrationClaim(r: WireReader, end: number): MigrationClaim {
  let intent: string = '';
  let previousSession: string = '';
  let driver: string = '';
  let sourceClusterId: string = '';
  const sourceEndpoints: string[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        intent = r.string(end);
        break;
      case 18:
        previousSession = r.string(end);
        break;
      case 26:
        driver = r.string(end);
        break;
      case 34:
        sourceClusterId = r.string(end);
        break;
      case 42:
        sourceEndpoints.push(r.string(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.MigrationClaim', MigrationClaim.fields);
    }
  }

  return { intent, previousSession, driver, sourceClusterId, sourceEndpoints };
}

export const MigrationClaim: MessageType<MigrationClaim> = {
  typeName: 'understudy.v1.MigrationClaim',
  fields: [
    /* @__PURE__ */ describeField(1, 'intent', 'string'),
    /* @__PURE__ */ describeField(2, 'previous_session', 'string'),
    /* @__PURE__ */ describeField(3, 'driver', 'string'),
    /* @__PURE__ */ describeField(4, 'source_cluster_id', 'string'),
    /* @__PURE__ */ describeField(5, 'source_endpoints', 'string', { repeated: true }),
  ],
  create(init?: Partial<MigrationClaim>): MigrationClaim {
    return {
      intent: init?.intent ?? '',
      previousSession: init?.previousSession ?? '',
      driver: init?.driver ?? '',
      sourceClusterId: init?.sourceClusterId ?? '',
      sourceEndpoints: init?.sourceEndpoints ?? [],
    };
  },
  sizeOf: sizeMigrationClaim,
  encode(m: MigrationClaim): Uint8Array {
    const w = beginMessage(sizeMigrationClaim(m));
    writeMigrationClaim(m, w);
    return w.take();
  },
  write: writeMigrationClaim,
  encodeInto(m: MigrationClaim, w: WireWriter): void {
    w.reserve(sizeMigrationClaim(m));
    writeMigrationClaim(m, w);
  },
  decode(bytes: Uint8Array): MigrationClaim {
    const r = new WireReader(bytes);
    return readMigrationClaim(r, r.end);
  },
};

export interface MigratedHistory {
  /** ascending */
  changes: MigratedChange[];
  /** Every revision up to this one is whole after these changes. */
  wholeRevision: number;
  /** etcd has compacted it: up to it, changes may be missing. The cluster compacts it as soon as it has it. */
  compactRevision: number;
  /** Of the entry without a key that `etcdutl snapshot restore --bump-revision` has left; 0: no news. */
  bumpRevision: number;
}

export function sizeMigratedHistory(m: MigratedHistory): number {
  let n = 0;
  for (const item of m.changes) n += 1 + sizeOfLength(sizeMigratedChange(item));
  if (m.wholeRevision !== 0) n += 1 + sizeOfInt64(m.wholeRevision);
  if (m.compactRevision !== 0) n += 1 + sizeOfInt64(m.compactRevision);
  if (m.bumpRevision !== 0) n += 1 + sizeOfInt64(m.bumpRevision);
  return n;
}

export function writeMigratedHistory(m: MigratedHistory, w: WireWriter): void {
  for (const item of m.changes) {
    w.byte(10);
    w.varint32(sizeMigratedChange(item));
    writeMigratedChange(item, w);
  }
  if (m.wholeRevision !== 0) {
    w.byte(16);
    w.int64(m.wholeRevision);
  }
  if (m.compactRevision !== 0) {
    w.byte(24);
    w.int64(m.compactRevision);
  }
  if (m.bumpRevision !== 0) {
    w.byte(32);
    w.int64(m.bumpRevision);
  }
}

export function readMigratedHistory(r: WireReader, end: number): MigratedHistory {
  const changes: MigratedChange[] = [];
  let wholeRevision: number = 0;
  let compactRevision: number = 0;
  let bumpRevision: number = 0;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        changes.push(readMigratedChange(r, r.nested(end)));
        break;
      case 16:
        wholeRevision = r.int64(end);
        break;
      case 24:
        compactRevision = r.int64(end);
        break;
      case 32:
        bumpRevision = r.int64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.MigratedHistory', MigratedHistory.fields);
    }
  }

  return { changes, wholeRevision, compactRevision, bumpRevision };
}

export const MigratedHistory: MessageType<MigratedHistory> = {
  typeName: 'understudy.v1.MigratedHistory',
  fields: [
    /* @__PURE__ */ describeField(1, 'changes', 'message', { repeated: true, messageType: () => MigratedChange }),
    /* @__PURE__ */ describeField(2, 'whole_revision', 'int64'),
    /* @__PURE__ */ describeField(3, 'compact_revision', 'int64'),
    /* @__PURE__ */ describeField(4, 'bump_revision', 'int64'),
  ],
  create(init?: Partial<MigratedHistory>): MigratedHistory {
    return {
      changes: init?.changes ?? [],
      wholeRevision: init?.wholeRevision ?? 0,
      compactRevision: init?.compactRevision ?? 0,
      bumpRevision: init?.bumpRevision ?? 0,
    };
  },
  sizeOf: sizeMigratedHistory,
  encode(m: MigratedHistory): Uint8Array {
    const w = beginMessage(sizeMigratedHistory(m));
    writeMigratedHistory(m, w);
    return w.take();
  },
  write: writeMigratedHistory,
  encodeInto(m: MigratedHistory, w: WireWriter): void {
    w.reserve(sizeMigratedHistory(m));
    writeMigratedHistory(m, w);
  },
  decode(bytes: Uint8Array): MigratedHistory {
    const r = new WireReader(bytes);
    return readMigratedHistory(r, r.end);
  },
};

export interface MigratedChange {
  key: Uint8Array;
  createRevision: number;
  modRevision: number;
  version: number;
  value: Uint8Array;
  lease: bigint;
  /** its position in the revision, from 0 */
  sub: number;
  deleted: boolean;
}

export function sizeMigratedChange(m: MigratedChange): number {
  let n = 0;
  if (m.key.length > 0) n += 1 + sizeOfLength(m.key.length);
  if (m.createRevision !== 0) n += 1 + sizeOfInt64(m.createRevision);
  if (m.modRevision !== 0) n += 1 + sizeOfInt64(m.modRevision);
  if (m.version !== 0) n += 1 + sizeOfInt64(m.version);
  if (m.value.length > 0) n += 1 + sizeOfLength(m.value.length);
  if (m.lease !== 0n) n += 1 + sizeOfBigint(m.lease);
  if (m.sub !== 0) n += 1 + sizeOfUint32(m.sub);
  if (m.deleted) n += 2;
  return n;
}

export function writeMigratedChange(m: MigratedChange, w: WireWriter): void {
  if (m.key.length > 0) {
    w.byte(10);
    w.bytes(m.key);
  }
  if (m.createRevision !== 0) {
    w.byte(16);
    w.int64(m.createRevision);
  }
  if (m.modRevision !== 0) {
    w.byte(24);
    w.int64(m.modRevision);
  }
  if (m.version !== 0) {
    w.byte(32);
    w.int64(m.version);
  }
  if (m.value.length > 0) {
    w.byte(42);
    w.bytes(m.value);
  }
  if (m.lease !== 0n) {
    w.byte(48);
    w.bigint64(m.lease);
  }
  if (m.sub !== 0) {
    w.byte(56);
    w.uint32(m.sub);
  }
  if (m.deleted) {
    w.byte(64);
    w.bool(m.deleted);
  }
}

export function readMigratedChange(r: WireReader, end: number): MigratedChange {
  let key: Uint8Array = EMPTY_BYTES;
  let createRevision: number = 0;
  let modRevision: number = 0;
  let version: number = 0;
  let value: Uint8Array = EMPTY_BYTES;
  let lease: bigint = 0n;
  let sub: number = 0;
  let deleted: boolean = false;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        key = r.bytes(end);
        break;
      case 16:
        createRevision = r.int64(end);
        break;
      case 24:
        modRevision = r.int64(end);
        break;
      case 32:
        version = r.int64(end);
        break;
      case 42:
        value = r.bytes(end);
        break;
      case 48:
        lease = r.bigint64(end);
        break;
      case 56:
        sub = r.uint32(end);
        break;
      case 64:
        deleted = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.MigratedChange', MigratedChange.fields);
    }
  }

  return { key, createRevision, modRevision, version, value, lease, sub, deleted };
}

export const MigratedChange: MessageType<MigratedChange> = {
  typeName: 'understudy.v1.MigratedChange',
  fields: [
    /* @__PURE__ */ describeField(1, 'key', 'bytes'),
    /* @__PURE__ */ describeField(2, 'create_revision', 'int64'),
    /* @__PURE__ */ describeField(3, 'mod_revision', 'int64'),
    /* @__PURE__ */ describeField(4, 'version', 'int64'),
    /* @__PURE__ */ describeField(5, 'value', 'bytes'),
    /* @__PURE__ */ describeField(6, 'lease', 'exact64'),
    /* @__PURE__ */ describeField(7, 'sub', 'uint32'),
    /* @__PURE__ */ describeField(8, 'deleted', 'bool'),
  ],
  create(init?: Partial<MigratedChange>): MigratedChange {
    return {
      key: init?.key ?? EMPTY_BYTES,
      createRevision: init?.createRevision ?? 0,
      modRevision: init?.modRevision ?? 0,
      version: init?.version ?? 0,
      value: init?.value ?? EMPTY_BYTES,
      lease: init?.lease ?? 0n,
      sub: init?.sub ?? 0,
      deleted: init?.deleted ?? false,
    };
  },
  sizeOf: sizeMigratedChange,
  encode(m: MigratedChange): Uint8Array {
    const w = beginMessage(sizeMigratedChange(m));
    writeMigratedChange(m, w);
    return w.take();
  },
  write: writeMigratedChange,
  encodeInto(m: MigratedChange, w: WireWriter): void {
    w.reserve(sizeMigratedChange(m));
    writeMigratedChange(m, w);
  },
  decode(bytes: Uint8Array): MigratedChange {
    const r = new WireReader(bytes);
    return readMigratedChange(r, r.end);
  },
};

/** Some of etcd's leases. The phase fenced begins without any. */
export interface MigratedLeases {
  leases: LeaseGrantRequest[];
}

export function sizeMigratedLeases(m: MigratedLeases): number {
  let n = 0;
  for (const item of m.leases) n += 1 + sizeOfLength(sizeLeaseGrantRequest(item));
  return n;
}

export function writeMigratedLeases(m: MigratedLeases, w: WireWriter): void {
  for (const item of m.leases) {
    w.byte(10);
    w.varint32(sizeLeaseGrantRequest(item));
    writeLeaseGrantRequest(item, w);
  }
}

export function readMigratedLeases(r: WireReader, end: number): MigratedLeases {
  const leases: LeaseGrantRequest[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        leases.push(readLeaseGrantRequest(r, r.nested(end)));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.MigratedLeases', MigratedLeases.fields);
    }
  }

  return { leases };
}

export const MigratedLeases: MessageType<MigratedLeases> = {
  typeName: 'understudy.v1.MigratedLeases',
  fields: [
    /* @__PURE__ */ describeField(1, 'leases', 'message', { repeated: true, messageType: () => LeaseGrantRequest }),
  ],
  create(init?: Partial<MigratedLeases>): MigratedLeases {
    return { leases: init?.leases ?? [] };
  },
  sizeOf: sizeMigratedLeases,
  encode(m: MigratedLeases): Uint8Array {
    const w = beginMessage(sizeMigratedLeases(m));
    writeMigratedLeases(m, w);
    return w.take();
  },
  write: writeMigratedLeases,
  encodeInto(m: MigratedLeases, w: WireWriter): void {
    w.reserve(sizeMigratedLeases(m));
    writeMigratedLeases(m, w);
  },
  decode(bytes: Uint8Array): MigratedLeases {
    const r = new WireReader(bytes);
    return readMigratedLeases(r, r.end);
  },
};

/** Both sides have this hash at this revision. */
export interface MigrationProof {
  revision: number;
  hash: number;
  /** They must have stopped before the cluster opens. */
  members: Member[];
  authEnabled: boolean;
  authRevision: number;
  users: User[];
  roles: Role[];
  /** The pinned users take the place of the four fields above. Since cluster version 5. */
  usesPinnedUsers?: boolean | undefined;
  /** Ignored before cluster version 5. */
  reach?: MigrationReach | undefined;
}

export function sizeMigrationProof(m: MigrationProof): number {
  let n = 0;
  if (m.revision !== 0) n += 1 + sizeOfInt64(m.revision);
  if (m.hash !== 0) n += 1 + sizeOfUint32(m.hash);
  for (const item of m.members) n += 1 + sizeOfLength(sizeMember(item));
  if (m.authEnabled) n += 2;
  if (m.authRevision !== 0) n += 1 + sizeOfUint64(m.authRevision);
  for (const item of m.users) n += 1 + sizeOfLength(sizeUser(item));
  for (const item of m.roles) n += 1 + sizeOfLength(sizeRole(item));
  if (m.usesPinnedUsers !== undefined) n += 2;
  if (m.reach !== undefined) n += 1 + sizeOfLength(sizeMigrationReach(m.reach));
  return n;
}

export function writeMigrationProof(m: MigrationProof, w: WireWriter): void {
  if (m.revision !== 0) {
    w.byte(8);
    w.int64(m.revision);
  }
  if (m.hash !== 0) {
    w.byte(16);
    w.uint32(m.hash);
  }
  for (const item of m.members) {
    w.byte(26);
    w.varint32(sizeMember(item));
    writeMember(item, w);
  }
  if (m.authEnabled) {
    w.byte(32);
    w.bool(m.authEnabled);
  }
  if (m.authRevision !== 0) {
    w.byte(40);
    w.uint64(m.authRevision);
  }
  for (const item of m.users) {
    w.byte(50);
    w.varint32(sizeUser(item));
    writeUser(item, w);
  }
  for (const item of m.roles) {
    w.byte(58);
    w.varint32(sizeRole(item));
    writeRole(item, w);
  }
  if (m.usesPinnedUsers !== undefined) {
    w.byte(64);
    w.bool(m.usesPinnedUsers);
  }
  if (m.reach !== undefined) {
    w.byte(74);
    w.varint32(sizeMigrationReach(m.reach));
    writeMigrationReach(m.reach, w);
  }
}

export function readMigrationProof(r: WireReader, end: number): MigrationProof {
  let revision: number = 0;
  let hash: number = 0;
  const members: Member[] = [];
  let authEnabled: boolean = false;
  let authRevision: number = 0;
  const users: User[] = [];
  const roles: Role[] = [];
  let usesPinnedUsers: boolean | undefined = undefined;
  let reach: MigrationReach | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        revision = r.int64(end);
        break;
      case 16:
        hash = r.uint32(end);
        break;
      case 26:
        members.push(readMember(r, r.nested(end)));
        break;
      case 32:
        authEnabled = r.bool(end);
        break;
      case 40:
        authRevision = r.uint64(end);
        break;
      case 50:
        users.push(readUser(r, r.nested(end)));
        break;
      case 58:
        roles.push(readRole(r, r.nested(end)));
        break;
      case 64:
        usesPinnedUsers = r.bool(end);
        break;
      case 74:
        reach = readMigrationReach(r, r.nested(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.MigrationProof', MigrationProof.fields);
    }
  }

  return { revision, hash, members, authEnabled, authRevision, users, roles, usesPinnedUsers, reach };
}

export const MigrationProof: MessageType<MigrationProof> = {
  typeName: 'understudy.v1.MigrationProof',
  fields: [
    /* @__PURE__ */ describeField(1, 'revision', 'int64'),
    /* @__PURE__ */ describeField(2, 'hash', 'uint32'),
    /* @__PURE__ */ describeField(3, 'members', 'message', { repeated: true, messageType: () => Member }),
    /* @__PURE__ */ describeField(4, 'auth_enabled', 'bool'),
    /* @__PURE__ */ describeField(5, 'auth_revision', 'uint64'),
    /* @__PURE__ */ describeField(6, 'users', 'message', { repeated: true, messageType: () => User }),
    /* @__PURE__ */ describeField(7, 'roles', 'message', { repeated: true, messageType: () => Role }),
    /* @__PURE__ */ describeField(8, 'uses_pinned_users', 'bool', { oneof: '_uses_pinned_users' }),
    /* @__PURE__ */ describeField(9, 'reach', 'message', { oneof: '_reach', messageType: () => MigrationReach }),
  ],
  create(init?: Partial<MigrationProof>): MigrationProof {
    return {
      revision: init?.revision ?? 0,
      hash: init?.hash ?? 0,
      members: init?.members ?? [],
      authEnabled: init?.authEnabled ?? false,
      authRevision: init?.authRevision ?? 0,
      users: init?.users ?? [],
      roles: init?.roles ?? [],
      usesPinnedUsers: init?.usesPinnedUsers,
      reach: init?.reach,
    };
  },
  sizeOf: sizeMigrationProof,
  encode(m: MigrationProof): Uint8Array {
    const w = beginMessage(sizeMigrationProof(m));
    writeMigrationProof(m, w);
    return w.take();
  },
  write: writeMigrationProof,
  encodeInto(m: MigrationProof, w: WireWriter): void {
    w.reserve(sizeMigrationProof(m));
    writeMigrationProof(m, w);
  },
  decode(bytes: Uint8Array): MigrationProof {
    const r = new WireReader(bytes);
    return readMigrationProof(r, r.end);
  },
};

export interface MigratedUsers {
  authEnabled: boolean;
  authRevision: number;
  users: User[];
  roles: Role[];
}

export function sizeMigratedUsers(m: MigratedUsers): number {
  let n = 0;
  if (m.authEnabled) n += 2;
  if (m.authRevision !== 0) n += 1 + sizeOfUint64(m.authRevision);
  for (const item of m.users) n += 1 + sizeOfLength(sizeUser(item));
  for (const item of m.roles) n += 1 + sizeOfLength(sizeRole(item));
  return n;
}

export function writeMigratedUsers(m: MigratedUsers, w: WireWriter): void {
  if (m.authEnabled) {
    w.byte(8);
    w.bool(m.authEnabled);
  }
  if (m.authRevision !== 0) {
    w.byte(16);
    w.uint64(m.authRevision);
  }
  for (const item of m.users) {
    w.byte(26);
    w.varint32(sizeUser(item));
    writeUser(item, w);
  }
  for (const item of m.roles) {
    w.byte(34);
    w.varint32(sizeRole(item));
    writeRole(item, w);
  }
}

export function readMigratedUsers(r: WireReader, end: number): MigratedUsers {
  let authEnabled: boolean = false;
  let authRevision: number = 0;
  const users: User[] = [];
  const roles: Role[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        authEnabled = r.bool(end);
        break;
      case 16:
        authRevision = r.uint64(end);
        break;
      case 26:
        users.push(readUser(r, r.nested(end)));
        break;
      case 34:
        roles.push(readRole(r, r.nested(end)));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.MigratedUsers', MigratedUsers.fields);
    }
  }

  return { authEnabled, authRevision, users, roles };
}

export const MigratedUsers: MessageType<MigratedUsers> = {
  typeName: 'understudy.v1.MigratedUsers',
  fields: [
    /* @__PURE__ */ describeField(1, 'auth_enabled', 'bool'),
    /* @__PURE__ */ describeField(2, 'auth_revision', 'uint64'),
    /* @__PURE__ */ describeField(3, 'users', 'message', { repeated: true, messageType: () => User }),
    /* @__PURE__ */ describeField(4, 'roles', 'message', { repeated: true, messageType: () => Role }),
  ],
  create(init?: Partial<MigratedUsers>): MigratedUsers {
    return {
      authEnabled: init?.authEnabled ?? false,
      authRevision: init?.authRevision ?? 0,
      users: init?.users ?? [],
      roles: init?.roles ?? [],
    };
  },
  sizeOf: sizeMigratedUsers,
  encode(m: MigratedUsers): Uint8Array {
    const w = beginMessage(sizeMigratedUsers(m));
    writeMigratedUsers(m, w);
    return w.take();
  },
  write: writeMigratedUsers,
  encodeInto(m: MigratedUsers, w: WireWriter): void {
    w.reserve(sizeMigratedUsers(m));
    writeMigratedUsers(m, w);
  },
  decode(bytes: Uint8Array): MigratedUsers {
    const r = new WireReader(bytes);
    return readMigratedUsers(r, r.end);
  },
};

/** The advertised URLs at which ctl has reached the members of etcd. From another machine they may lead elsewhere. */
export interface MigrationReach {
  machine: string;
  urls: string[];
}

export function sizeMigrationReach(m: MigrationReach): number {
  let n = 0;
  if (m.machine !== '') n += 1 + sizeOfString(m.machine);
  for (const item of m.urls) n += 1 + sizeOfString(item);
  return n;
}

export function writeMigrationReach(m: MigrationReach, w: WireWriter): void {
  if (m.machine !== '') {
    w.byte(10);
    w.string(m.machine);
  }
  for (const item of m.urls) {
    w.byte(18);
    w.string(item);
  }
}

export function readMigrationReach(r: WireReader, end: number): MigrationReach {
  let machine: string = '';
  const urls: string[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        machine = r.string(end);
        break;
      case 18:
        urls.push(r.string(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.MigrationReach', MigrationReach.fields);
    }
  }

  return { machine, urls };
}

export const MigrationReach: MessageType<MigrationReach> = {
  typeName: 'understudy.v1.MigrationReach',
  fields: [
    /* @__PURE__ */ describeField(1, 'machine', 'string'),
    /* @__PURE__ */ describeField(2, 'urls', 'string', { repeated: true }),
  ],
  create(init?: Partial<MigrationReach>): MigrationReach {
    return { machine: init?.machine ?? '', urls: init?.urls ?? [] };
  },
  sizeOf: sizeMigrationReach,
  encode(m: MigrationReach): Uint8Array {
    const w = beginMessage(sizeMigrationReach(m));
    writeMigrationReach(m, w);
    return w.take();
  },
  write: writeMigrationReach,
  encodeInto(m: MigrationReach, w: WireWriter): void {
    w.reserve(sizeMigrationReach(m));
    writeMigrationReach(m, w);
  },
  decode(bytes: Uint8Array): MigrationReach {
    const r = new WireReader(bytes);
    return readMigrationReach(r, r.end);
  },
};

export interface MigrationKeysRequest {
  /** the lowest key */
  from: Uint8Array;
}

export function sizeMigrationKeysRequest(m: MigrationKeysRequest): number {
  let n = 0;
  if (m.from.length > 0) n += 1 + sizeOfLength(m.from.length);
  return n;
}

export function writeMigrationKeysRequest(m: MigrationKeysRequest, w: WireWriter): void {
  if (m.from.length > 0) {
    w.byte(10);
    w.bytes(m.from);
  }
}

export function readMigrationKeysRequest(r: WireReader, end: number): MigrationKeysRequest {
  let from: Uint8Array = EMPTY_BYTES;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        from = r.bytes(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.MigrationKeysRequest', MigrationKeysRequest.fields);
    }
  }

  return { from };
}

export const MigrationKeysRequest: MessageType<MigrationKeysRequest> = {
  typeName: 'understudy.v1.MigrationKeysRequest',
  fields: [/* @__PURE__ */ describeField(1, 'from', 'bytes')],
  create(init?: Partial<MigrationKeysRequest>): MigrationKeysRequest {
    return { from: init?.from ?? EMPTY_BYTES };
  },
  sizeOf: sizeMigrationKeysRequest,
  encode(m: MigrationKeysRequest): Uint8Array {
    const w = beginMessage(sizeMigrationKeysRequest(m));
    writeMigrationKeysRequest(m, w);
    return w.take();
  },
  write: writeMigrationKeysRequest,
  encodeInto(m: MigrationKeysRequest, w: WireWriter): void {
    w.reserve(sizeMigrationKeysRequest(m));
    writeMigrationKeysRequest(m, w);
  },
  decode(bytes: Uint8Array): MigrationKeysRequest {
    const r = new WireReader(bytes);
    return readMigrationKeysRequest(r, r.end);
  },
};

export interface BackupStatus {
  /** False if no member has a place for backups and the cluster remembers none; all other fields are empty then. */
  enabled: boolean;
  /** Without its parameters. */
  url: string;
  /** The member that makes the backups; 0 if there is none at the moment. */
  memberId: number;
  memberName: string;
  /** The timeline and the revision of the last good backup. */
  timeline: number;
  revision: number;
  /** The last time at which the backups had everything, in milliseconds since 1970. 0 if none is known. */
  lastGoodMs: number;
  /** The time since then. If none is known, the time for which the member that answers has waited for one. */
  ageMs: number;
  /** The time of the last full backup, in milliseconds since 1970. */
  lastFullMs: number;
  /** How often the changes are uploaded. */
  intervalMs: number;
  fullRunning: boolean;
  /** Empty if all is well. */
  error: string;
  /** The index of the last log entry in the last good backup. */
  index: number;
  /** Absent if all is well; else backup-failing, backup-late, backup-missing, backup-not-shared or backup-unconfigured. */
  problem?: string | undefined;
  /** Why no backups are due yet, as during a migration from etcd. It is no problem, and the age stays 0. */
  waiting?: string | undefined;
}

export function sizeBackupStatus(m: BackupStatus): number {
  let n = 0;
  if (m.enabled) n += 2;
  if (m.url !== '') n += 1 + sizeOfString(m.url);
  if (m.memberId !== 0) n += 1 + sizeOfUint64(m.memberId);
  if (m.memberName !== '') n += 1 + sizeOfString(m.memberName);
  if (m.timeline !== 0) n += 1 + sizeOfUint64(m.timeline);
  if (m.revision !== 0) n += 1 + sizeOfInt64(m.revision);
  if (m.lastGoodMs !== 0) n += 1 + sizeOfInt64(m.lastGoodMs);
  if (m.ageMs !== 0) n += 1 + sizeOfInt64(m.ageMs);
  if (m.lastFullMs !== 0) n += 1 + sizeOfInt64(m.lastFullMs);
  if (m.intervalMs !== 0) n += 1 + sizeOfInt64(m.intervalMs);
  if (m.fullRunning) n += 2;
  if (m.error !== '') n += 1 + sizeOfString(m.error);
  if (m.index !== 0) n += 1 + sizeOfUint64(m.index);
  if (m.problem !== undefined) n += 1 + sizeOfString(m.problem);
  if (m.waiting !== undefined) n += 1 + sizeOfString(m.waiting);
  return n;
}

export function writeBackupStatus(m: BackupStatus, w: WireWriter): void {
  if (m.enabled) {
    w.byte(8);
    w.bool(m.enabled);
  }
  if (m.url !== '') {
    w.byte(18);
    w.string(m.url);
  }
  if (m.memberId !== 0) {
    w.byte(24);
    w.uint64(m.memberId);
  }
  if (m.memberName !== '') {
    w.byte(34);
    w.string(m.memberName);
  }
  if (m.timeline !== 0) {
    w.byte(40);
    w.uint64(m.timeline);
  }
  if (m.revision !== 0) {
    w.byte(48);
    w.int64(m.revision);
  }
  if (m.lastGoodMs !== 0) {
    w.byte(56);
    w.int64(m.lastGoodMs);
  }
  if (m.ageMs !== 0) {
    w.byte(64);
    w.int64(m.ageMs);
  }
  if (m.lastFullMs !== 0) {
    w.byte(72);
    w.int64(m.lastFullMs);
  }
  if (m.intervalMs !== 0) {
    w.byte(80);
    w.int64(m.intervalMs);
  }
  if (m.fullRunning) {
    w.byte(88);
    w.bool(m.fullRunning);
  }
  if (m.error !== '') {
    w.byte(98);
    w.string(m.error);
  }
  if (m.index !== 0) {
    w.byte(104);
    w.uint64(m.index);
  }
  if (m.problem !== undefined) {
    w.byte(114);
    w.string(m.problem);
  }
  if (m.waiting !== undefined) {
    w.byte(122);
    w.string(m.waiting);
  }
}

export function readBackupStatus(r: WireReader, end: number): BackupStatus {
  let enabled: boolean = false;
  let url: string = '';
  let memberId: number = 0;
  let memberName: string = '';
  let timeline: number = 0;
  let revision: number = 0;
  let lastGoodMs: number = 0;
  let ageMs: number = 0;
  let lastFullMs: number = 0;
  let intervalMs: number = 0;
  let fullRunning: boolean = false;
  let error: string = '';
  let index: number = 0;
  let problem: string | undefined = undefined;
  let waiting: string | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        enabled = r.bool(end);
        break;
      case 18:
        url = r.string(end);
        break;
      case 24:
        memberId = r.uint64(end);
        break;
      case 34:
        memberName = r.string(end);
        break;
      case 40:
        timeline = r.uint64(end);
        break;
      case 48:
        revision = r.int64(end);
        break;
      case 56:
        lastGoodMs = r.int64(end);
        break;
      case 64:
        ageMs = r.int64(end);
        break;
      case 72:
        lastFullMs = r.int64(end);
        break;
      case 80:
        intervalMs = r.int64(end);
        break;
      case 88:
        fullRunning = r.bool(end);
        break;
      case 98:
        error = r.string(end);
        break;
      case 104:
        index = r.uint64(end);
        break;
      case 114:
        problem = r.string(end);
        break;
      case 122:
        waiting = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.BackupStatus', BackupStatus.fields);
    }
  }

  return {
    enabled,
    url,
    memberId,
    memberName,
    timeline,
    revision,
    lastGoodMs,
    ageMs,
    lastFullMs,
    intervalMs,
    fullRunning,
    error,
    index,
    problem,
    waiting,
  };
}

export const BackupStatus: MessageType<BackupStatus> = {
  typeName: 'understudy.v1.BackupStatus',
  fields: [
    /* @__PURE__ */ describeField(1, 'enabled', 'bool'),
    /* @__PURE__ */ describeField(2, 'url', 'string'),
    /* @__PURE__ */ describeField(3, 'member_id', 'uint64'),
    /* @__PURE__ */ describeField(4, 'member_name', 'string'),
    /* @__PURE__ */ describeField(5, 'timeline', 'uint64'),
    /* @__PURE__ */ describeField(6, 'revision', 'int64'),
    /* @__PURE__ */ describeField(7, 'last_good_ms', 'int64'),
    /* @__PURE__ */ describeField(8, 'age_ms', 'int64'),
    /* @__PURE__ */ describeField(9, 'last_full_ms', 'int64'),
    /* @__PURE__ */ describeField(10, 'interval_ms', 'int64'),
    /* @__PURE__ */ describeField(11, 'full_running', 'bool'),
    /* @__PURE__ */ describeField(12, 'error', 'string'),
    /* @__PURE__ */ describeField(13, 'index', 'uint64'),
    /* @__PURE__ */ describeField(14, 'problem', 'string', { oneof: '_problem' }),
    /* @__PURE__ */ describeField(15, 'waiting', 'string', { oneof: '_waiting' }),
  ],
  create(init?: Partial<BackupStatus>): BackupStatus {
    return {
      enabled: init?.enabled ?? false,
      url: init?.url ?? '',
      memberId: init?.memberId ?? 0,
      memberName: init?.memberName ?? '',
      timeline: init?.timeline ?? 0,
      revision: init?.revision ?? 0,
      lastGoodMs: init?.lastGoodMs ?? 0,
      ageMs: init?.ageMs ?? 0,
      lastFullMs: init?.lastFullMs ?? 0,
      intervalMs: init?.intervalMs ?? 0,
      fullRunning: init?.fullRunning ?? false,
      error: init?.error ?? '',
      index: init?.index ?? 0,
      problem: init?.problem,
      waiting: init?.waiting,
    };
  },
  sizeOf: sizeBackupStatus,
  encode(m: BackupStatus): Uint8Array {
    const w = beginMessage(sizeBackupStatus(m));
    writeBackupStatus(m, w);
    return w.take();
  },
  write: writeBackupStatus,
  encodeInto(m: BackupStatus, w: WireWriter): void {
    w.reserve(sizeBackupStatus(m));
    writeBackupStatus(m, w);
  },
  decode(bytes: Uint8Array): BackupStatus {
    const r = new WireReader(bytes);
    return readBackupStatus(r, r.end);
  },
};

export type BackupStatusRequest = Record<never, never>;

export function sizeBackupStatusRequest(_m: BackupStatusRequest): number {
  return 0;
}

export function writeBackupStatusRequest(_m: BackupStatusRequest, _w: WireWriter): void {}

export function readBackupStatusRequest(r: WireReader, end: number): BackupStatusRequest {
  while (r.pos < end) {
    const tag = r.tag(end);
    r.unexpected(tag, end, 'understudy.v1.BackupStatusRequest', BackupStatusRequest.fields);
  }

  return {};
}

export const BackupStatusRequest: MessageType<BackupStatusRequest> = {
  typeName: 'understudy.v1.BackupStatusRequest',
  fields: [],
  create(): BackupStatusRequest {
    return {};
  },
  sizeOf: sizeBackupStatusRequest,
  encode(m: BackupStatusRequest): Uint8Array {
    const w = beginMessage(sizeBackupStatusRequest(m));
    writeBackupStatusRequest(m, w);
    return w.take();
  },
  write: writeBackupStatusRequest,
  encodeInto(m: BackupStatusRequest, w: WireWriter): void {
    w.reserve(sizeBackupStatusRequest(m));
    writeBackupStatusRequest(m, w);
  },
  decode(bytes: Uint8Array): BackupStatusRequest {
    const r = new WireReader(bytes);
    return readBackupStatusRequest(r, r.end);
  },
};

export interface BackupStatusResponse {
  header: ResponseHeader | undefined;
  status: BackupStatus | undefined;
}

export function sizeBackupStatusResponse(m: BackupStatusResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  if (m.status !== undefined) n += 1 + sizeOfLength(sizeBackupStatus(m.status));
  return n;
}

export function writeBackupStatusResponse(m: BackupStatusResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  if (m.status !== undefined) {
    w.byte(18);
    w.varint32(sizeBackupStatus(m.status));
    writeBackupStatus(m.status, w);
  }
}

export function readBackupStatusResponse(r: WireReader, end: number): BackupStatusResponse {
  let header: ResponseHeader | undefined = undefined;
  let status: BackupStatus | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 18:
        status = readBackupStatus(r, r.nested(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.BackupStatusResponse', BackupStatusResponse.fields);
    }
  }

  return { header, status };
}

export const BackupStatusResponse: MessageType<BackupStatusResponse> = {
  typeName: 'understudy.v1.BackupStatusResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'status', 'message', { messageType: () => BackupStatus }),
  ],
  create(init?: Partial<BackupStatusResponse>): BackupStatusResponse {
    return { header: init?.header, status: init?.status };
  },
  sizeOf: sizeBackupStatusResponse,
  encode(m: BackupStatusResponse): Uint8Array {
    const w = beginMessage(sizeBackupStatusResponse(m));
    writeBackupStatusResponse(m, w);
    return w.take();
  },
  write: writeBackupStatusResponse,
  encodeInto(m: BackupStatusResponse, w: WireWriter): void {
    w.reserve(sizeBackupStatusResponse(m));
    writeBackupStatusResponse(m, w);
  },
  decode(bytes: Uint8Array): BackupStatusResponse {
    const r = new WireReader(bytes);
    return readBackupStatusResponse(r, r.end);
  },
};

export interface BackupNowRequest {
  /** Only the changes since the last backup, not a full one. */
  changesOnly: boolean;
}

export function sizeBackupNowRequest(m: BackupNowRequest): number {
  let n = 0;
  if (m.changesOnly) n += 2;
  return n;
}

export function writeBackupNowRequest(m: BackupNowRequest, w: WireWriter): void {
  if (m.changesOnly) {
    w.byte(8);
    w.bool(m.changesOnly);
  }
}

export function readBackupNowRequest(r: WireReader, end: number): BackupNowRequest {
  let changesOnly: boolean = false;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        changesOnly = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.BackupNowRequest', BackupNowRequest.fields);
    }
  }

  return { changesOnly };
}

export const BackupNowRequest: MessageType<BackupNowRequest> = {
  typeName: 'understudy.v1.BackupNowRequest',
  fields: [/* @__PURE__ */ describeField(1, 'changes_only', 'bool')],
  create(init?: Partial<BackupNowRequest>): BackupNowRequest {
    return { changesOnly: init?.changesOnly ?? false };
  },
  sizeOf: sizeBackupNowRequest,
  encode(m: BackupNowRequest): Uint8Array {
    const w = beginMessage(sizeBackupNowRequest(m));
    writeBackupNowRequest(m, w);
    return w.take();
  },
  write: writeBackupNowRequest,
  encodeInto(m: BackupNowRequest, w: WireWriter): void {
    w.reserve(sizeBackupNowRequest(m));
    writeBackupNowRequest(m, w);
  },
  decode(bytes: Uint8Array): BackupNowRequest {
    const r = new WireReader(bytes);
    return readBackupNowRequest(r, r.end);
  },
};

export interface BackupNowResponse {
  header: ResponseHeader | undefined;
  /** After the backup. */
  status: BackupStatus | undefined;
  /** The revision of the backup. */
  revision: number;
  /** The size of a full backup in the store. */
  bytes: number;
}

export function sizeBackupNowResponse(m: BackupNowResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  if (m.status !== undefined) n += 1 + sizeOfLength(sizeBackupStatus(m.status));
  if (m.revision !== 0) n += 1 + sizeOfInt64(m.revision);
  if (m.bytes !== 0) n += 1 + sizeOfInt64(m.bytes);
  return n;
}

export function writeBackupNowResponse(m: BackupNowResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  if (m.status !== undefined) {
    w.byte(18);
    w.varint32(sizeBackupStatus(m.status));
    writeBackupStatus(m.status, w);
  }
  if (m.revision !== 0) {
    w.byte(24);
    w.int64(m.revision);
  }
  if (m.bytes !== 0) {
    w.byte(32);
    w.int64(m.bytes);
  }
}

export function readBackupNowResponse(r: WireReader, end: number): BackupNowResponse {
  let header: ResponseHeader | undefined = undefined;
  let status: BackupStatus | undefined = undefined;
  let revision: number = 0;
  let bytes: number = 0;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 18:
        status = readBackupStatus(r, r.nested(end));
        break;
      case 24:
        revision = r.int64(end);
        break;
      case 32:
        bytes = r.int64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.BackupNowResponse', BackupNowResponse.fields);
    }
  }

  return { header, status, revision, bytes };
}

export const BackupNowResponse: MessageType<BackupNowResponse> = {
  typeName: 'understudy.v1.BackupNowResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'status', 'message', { messageType: () => BackupStatus }),
    /* @__PURE__ */ describeField(3, 'revision', 'int64'),
    /* @__PURE__ */ describeField(4, 'bytes', 'int64'),
  ],
  create(init?: Partial<BackupNowResponse>): BackupNowResponse {
    return { header: init?.header, status: init?.status, revision: init?.revision ?? 0, bytes: init?.bytes ?? 0 };
  },
  sizeOf: sizeBackupNowResponse,
  encode(m: BackupNowResponse): Uint8Array {
    const w = beginMessage(sizeBackupNowResponse(m));
    writeBackupNowResponse(m, w);
    return w.take();
  },
  write: writeBackupNowResponse,
  encodeInto(m: BackupNowResponse, w: WireWriter): void {
    w.reserve(sizeBackupNowResponse(m));
    writeBackupNowResponse(m, w);
  },
  decode(bytes: Uint8Array): BackupNowResponse {
    const r = new WireReader(bytes);
    return readBackupNowResponse(r, r.end);
  },
};

export type BackupResetRequest = Record<never, never>;

export function sizeBackupResetRequest(_m: BackupResetRequest): number {
  return 0;
}

export function writeBackupResetRequest(_m: BackupResetRequest, _w: WireWriter): void {}

export function readBackupResetRequest(r: WireReader, end: number): BackupResetRequest {
  while (r.pos < end) {
    const tag = r.tag(end);
    r.unexpected(tag, end, 'understudy.v1.BackupResetRequest', BackupResetRequest.fields);
  }

  return {};
}

export const BackupResetRequest: MessageType<BackupResetRequest> = {
  typeName: 'understudy.v1.BackupResetRequest',
  fields: [],
  create(): BackupResetRequest {
    return {};
  },
  sizeOf: sizeBackupResetRequest,
  encode(m: BackupResetRequest): Uint8Array {
    const w = beginMessage(sizeBackupResetRequest(m));
    writeBackupResetRequest(m, w);
    return w.take();
  },
  write: writeBackupResetRequest,
  encodeInto(m: BackupResetRequest, w: WireWriter): void {
    w.reserve(sizeBackupResetRequest(m));
    writeBackupResetRequest(m, w);
  },
  decode(bytes: Uint8Array): BackupResetRequest {
    const r = new WireReader(bytes);
    return readBackupResetRequest(r, r.end);
  },
};

export interface BackupResetResponse {
  header: ResponseHeader | undefined;
  /** The location that was reset; empty if the cluster remembered none, and no member has one. */
  url: string;
}

export function sizeBackupResetResponse(m: BackupResetResponse): number {
  let n = 0;
  if (m.header !== undefined) n += 1 + sizeOfLength(sizeResponseHeader(m.header));
  if (m.url !== '') n += 1 + sizeOfString(m.url);
  return n;
}

export function writeBackupResetResponse(m: BackupResetResponse, w: WireWriter): void {
  if (m.header !== undefined) {
    w.byte(10);
    w.varint32(sizeResponseHeader(m.header));
    writeResponseHeader(m.header, w);
  }
  if (m.url !== '') {
    w.byte(18);
    w.string(m.url);
  }
}

export function readBackupResetResponse(r: WireReader, end: number): BackupResetResponse {
  let header: ResponseHeader | undefined = undefined;
  let url: string = '';

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        header = readResponseHeader(r, r.nested(end));
        break;
      case 18:
        url = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.BackupResetResponse', BackupResetResponse.fields);
    }
  }

  return { header, url };
}

export const BackupResetResponse: MessageType<BackupResetResponse> = {
  typeName: 'understudy.v1.BackupResetResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'header', 'message', { messageType: () => ResponseHeader }),
    /* @__PURE__ */ describeField(2, 'url', 'string'),
  ],
  create(init?: Partial<BackupResetResponse>): BackupResetResponse {
    return { header: init?.header, url: init?.url ?? '' };
  },
  sizeOf: sizeBackupResetResponse,
  encode(m: BackupResetResponse): Uint8Array {
    const w = beginMessage(sizeBackupResetResponse(m));
    writeBackupResetResponse(m, w);
    return w.take();
  },
  write: writeBackupResetResponse,
  encodeInto(m: BackupResetResponse, w: WireWriter): void {
    w.reserve(sizeBackupResetResponse(m));
    writeBackupResetResponse(m, w);
  },
  decode(bytes: Uint8Array): BackupResetResponse {
    const r = new WireReader(bytes);
    return readBackupResetResponse(r, r.end);
  },
};

export interface BackupReportRequest {
  memberId: number;
  appliedIndex: number;
  /** It makes the backups. */
  making: boolean;
  /** Its attempts that have failed, in a row. */
  failures: number;
  /** As far as it knows. */
  status: BackupStatus | undefined;
  /** It has in memory all changes since the last good backup, so no compaction can leave a gap if it takes over. */
  hasChanges: boolean;
  /** Its state has corruption that is not repaired. */
  corrupt?: boolean | undefined;
  /** Why its last full backup failed, if none has succeeded since. */
  fullError?: string | undefined;
  /** The server of its store, if that has one; empty for the default server. */
  endpoint?: string | undefined;
  /** The name of a backup that another member wrote, and that has stayed absent from this member's directory. */
  unseen?: string | undefined;
}

export function sizeBackupReportRequest(m: BackupReportRequest): number {
  let n = 0;
  if (m.memberId !== 0) n += 1 + sizeOfUint64(m.memberId);
  if (m.appliedIndex !== 0) n += 1 + sizeOfUint64(m.appliedIndex);
  if (m.making) n += 2;
  if (m.failures !== 0) n += 1 + sizeOfUint32(m.failures);
  if (m.status !== undefined) n += 1 + sizeOfLength(sizeBackupStatus(m.status));
  if (m.hasChanges) n += 2;
  if (m.corrupt !== undefined) n += 2;
  if (m.fullError !== undefined) n += 1 + sizeOfString(m.fullError);
  if (m.endpoint !== undefined) n += 1 + sizeOfString(m.endpoint);
  if (m.unseen !== undefined) n += 1 + sizeOfString(m.unseen);
  return n;
}

export function writeBackupReportRequest(m: BackupReportRequest, w: WireWriter): void {
  if (m.memberId !== 0) {
    w.byte(8);
    w.uint64(m.memberId);
  }
  if (m.appliedIndex !== 0) {
    w.byte(16);
    w.uint64(m.appliedIndex);
  }
  if (m.making) {
    w.byte(24);
    w.bool(m.making);
  }
  if (m.failures !== 0) {
    w.byte(32);
    w.uint32(m.failures);
  }
  if (m.status !== undefined) {
    w.byte(42);
    w.varint32(sizeBackupStatus(m.status));
    writeBackupStatus(m.status, w);
  }
  if (m.hasChanges) {
    w.byte(48);
    w.bool(m.hasChanges);
  }
  if (m.corrupt !== undefined) {
    w.byte(56);
    w.bool(m.corrupt);
  }
  if (m.fullError !== undefined) {
    w.byte(66);
    w.string(m.fullError);
  }
  if (m.endpoint !== undefined) {
    w.byte(74);
    w.string(m.endpoint);
  }
  if (m.unseen !== undefined) {
    w.byte(82);
    w.string(m.unseen);
  }
}

export function readBackupReportRequest(r: WireReader, end: number): BackupReportRequest {
  let memberId: number = 0;
  let appliedIndex: number = 0;
  let making: boolean = false;
  let failures: number = 0;
  let status: BackupStatus | undefined = undefined;
  let hasChanges: boolean = false;
  let corrupt: boolean | undefined = undefined;
  let fullError: string | undefined = undefined;
  let endpoint: string | undefined = undefined;
  let unseen: string | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        memberId = r.uint64(end);
        break;
      case 16:
        appliedIndex = r.uint64(end);
        break;
      case 24:
        making = r.bool(end);
        break;
      case 32:
        failures = r.uint32(end);
        break;
      case 42:
        status = readBackupStatus(r, r.nested(end));
        break;
      case 48:
        hasChanges = r.bool(end);
        break;
      case 56:
        corrupt = r.bool(end);
        break;
      case 66:
        fullError = r.string(end);
        break;
      case 74:
        endpoint = r.string(end);
        break;
      case 82:
        unseen = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.BackupReportRequest', BackupReportRequest.fields);
    }
  }

  return { memberId, appliedIndex, making, failures, status, hasChanges, corrupt, fullError, endpoint, unseen };
}

export const BackupReportRequest: MessageType<BackupReportRequest> = {
  typeName: 'understudy.v1.BackupReportRequest',
  fields: [
    /* @__PURE__ */ describeField(1, 'member_id', 'uint64'),
    /* @__PURE__ */ describeField(2, 'applied_index', 'uint64'),
    /* @__PURE__ */ describeField(3, 'making', 'bool'),
    /* @__PURE__ */ describeField(4, 'failures', 'uint32'),
    /* @__PURE__ */ describeField(5, 'status', 'message', { messageType: () => BackupStatus }),
    /* @__PURE__ */ describeField(6, 'has_changes', 'bool'),
    /* @__PURE__ */ describeField(7, 'corrupt', 'bool', { oneof: '_corrupt' }),
    /* @__PURE__ */ describeField(8, 'full_error', 'string', { oneof: '_full_error' }),
    /* @__PURE__ */ describeField(9, 'endpoint', 'string', { oneof: '_endpoint' }),
    /* @__PURE__ */ describeField(10, 'unseen', 'string', { oneof: '_unseen' }),
  ],
  create(init?: Partial<BackupReportRequest>): BackupReportRequest {
    return {
      memberId: init?.memberId ?? 0,
      appliedIndex: init?.appliedIndex ?? 0,
      making: init?.making ?? false,
      failures: init?.failures ?? 0,
      status: init?.status,
      hasChanges: init?.hasChanges ?? false,
      corrupt: init?.corrupt,
      fullError: init?.fullError,
      endpoint: init?.endpoint,
      unseen: init?.unseen,
    };
  },
  sizeOf: sizeBackupReportRequest,
  encode(m: BackupReportRequest): Uint8Array {
    const w = beginMessage(sizeBackupReportRequest(m));
    writeBackupReportRequest(m, w);
    return w.take();
  },
  write: writeBackupReportRequest,
  encodeInto(m: BackupReportRequest, w: WireWriter): void {
    w.reserve(sizeBackupReportRequest(m));
    writeBackupReportRequest(m, w);
  },
  decode(bytes: Uint8Array): BackupReportRequest {
    const r = new WireReader(bytes);
    return readBackupReportRequest(r, r.end);
  },
};

export interface BackupReportResponse {
  /** Its member_id says who is to make the backups. */
  status: BackupStatus | undefined;
  /** The leader's. */
  appliedIndex?: number | undefined;
  /** The last full backup has failed, possibly at a former writer. */
  wantsFull?: boolean | undefined;
}

export function sizeBackupReportResponse(m: BackupReportResponse): number {
  let n = 0;
  if (m.status !== undefined) n += 1 + sizeOfLength(sizeBackupStatus(m.status));
  if (m.appliedIndex !== undefined) n += 1 + sizeOfUint64(m.appliedIndex);
  if (m.wantsFull !== undefined) n += 2;
  return n;
}

export function writeBackupReportResponse(m: BackupReportResponse, w: WireWriter): void {
  if (m.status !== undefined) {
    w.byte(10);
    w.varint32(sizeBackupStatus(m.status));
    writeBackupStatus(m.status, w);
  }
  if (m.appliedIndex !== undefined) {
    w.byte(16);
    w.uint64(m.appliedIndex);
  }
  if (m.wantsFull !== undefined) {
    w.byte(24);
    w.bool(m.wantsFull);
  }
}

export function readBackupReportResponse(r: WireReader, end: number): BackupReportResponse {
  let status: BackupStatus | undefined = undefined;
  let appliedIndex: number | undefined = undefined;
  let wantsFull: boolean | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        status = readBackupStatus(r, r.nested(end));
        break;
      case 16:
        appliedIndex = r.uint64(end);
        break;
      case 24:
        wantsFull = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.BackupReportResponse', BackupReportResponse.fields);
    }
  }

  return { status, appliedIndex, wantsFull };
}

export const BackupReportResponse: MessageType<BackupReportResponse> = {
  typeName: 'understudy.v1.BackupReportResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'status', 'message', { messageType: () => BackupStatus }),
    /* @__PURE__ */ describeField(2, 'applied_index', 'uint64', { oneof: '_applied_index' }),
    /* @__PURE__ */ describeField(3, 'wants_full', 'bool', { oneof: '_wants_full' }),
  ],
  create(init?: Partial<BackupReportResponse>): BackupReportResponse {
    return { status: init?.status, appliedIndex: init?.appliedIndex, wantsFull: init?.wantsFull };
  },
  sizeOf: sizeBackupReportResponse,
  encode(m: BackupReportResponse): Uint8Array {
    const w = beginMessage(sizeBackupReportResponse(m));
    writeBackupReportResponse(m, w);
    return w.take();
  },
  write: writeBackupReportResponse,
  encodeInto(m: BackupReportResponse, w: WireWriter): void {
    w.reserve(sizeBackupReportResponse(m));
    writeBackupReportResponse(m, w);
  },
  decode(bytes: Uint8Array): BackupReportResponse {
    const r = new WireReader(bytes);
    return readBackupReportResponse(r, r.end);
  },
};

export interface IntegrityReport {
  /** it knows of corruption that is not repaired, is outvoted, or has no usable state */
  corrupt: boolean;
  /** since 1970, by its clock: the end of the last complete pass; 0: never */
  verifiedMs: number;
  /** of the running pass; absent if none runs */
  passPercent?: number | undefined;
  /** the names of the damaged states that it keeps */
  setAside: string[];
  /** absent during a long change */
  position: StatePosition | undefined;
  /** the CPU time of the last hash of its keys; absent before the first */
  hashMs?: number | undefined;
}

export function sizeIntegrityReport(m: IntegrityReport): number {
  let n = 0;
  if (m.corrupt) n += 2;
  if (m.verifiedMs !== 0) n += 1 + sizeOfUint64(m.verifiedMs);
  if (m.passPercent !== undefined) n += 1 + sizeOfUint32(m.passPercent);
  for (const item of m.setAside) n += 1 + sizeOfString(item);
  if (m.position !== undefined) n += 1 + sizeOfLength(sizeStatePosition(m.position));
  if (m.hashMs !== undefined) n += 1 + sizeOfUint32(m.hashMs);
  return n;
}

export function writeIntegrityReport(m: IntegrityReport, w: WireWriter): void {
  if (m.corrupt) {
    w.byte(8);
    w.bool(m.corrupt);
  }
  if (m.verifiedMs !== 0) {
    w.byte(16);
    w.uint64(m.verifiedMs);
  }
  if (m.passPercent !== undefined) {
    w.byte(24);
    w.uint32(m.passPercent);
  }
  for (const item of m.setAside) {
    w.byte(34);
    w.string(item);
  }
  if (m.position !== undefined) {
    w.byte(42);
    w.varint32(sizeStatePosition(m.position));
    writeStatePosition(m.position, w);
  }
  if (m.hashMs !== undefined) {
    w.byte(48);
    w.uint32(m.hashMs);
  }
}

export function readIntegrityReport(r: WireReader, end: number): IntegrityReport {
  let corrupt: boolean = false;
  let verifiedMs: number = 0;
  let passPercent: number | undefined = undefined;
  const setAside: string[] = [];
  let position: StatePosition | undefined = undefined;
  let hashMs: number | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        corrupt = r.bool(end);
        break;
      case 16:
        verifiedMs = r.uint64(end);
        break;
      case 24:
        passPercent = r.uint32(end);
        break;
      case 34:
        setAside.push(r.string(end));
        break;
      case 42:
        position = readStatePosition(r, r.nested(end));
        break;
      case 48:
        hashMs = r.uint32(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.IntegrityReport', IntegrityReport.fields);
    }
  }

  return { corrupt, verifiedMs, passPercent, setAside, position, hashMs };
}

export const IntegrityReport: MessageType<IntegrityReport> = {
  typeName: 'understudy.v1.IntegrityReport',
  fields: [
    /* @__PURE__ */ describeField(1, 'corrupt', 'bool'),
    /* @__PURE__ */ describeField(2, 'verified_ms', 'uint64'),
    /* @__PURE__ */ describeField(3, 'pass_percent', 'uint32', { oneof: '_pass_percent' }),
    /* @__PURE__ */ describeField(4, 'set_aside', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(5, 'position', 'message', { messageType: () => StatePosition }),
    /* @__PURE__ */ describeField(6, 'hash_ms', 'uint32', { oneof: '_hash_ms' }),
  ],
  create(init?: Partial<IntegrityReport>): IntegrityReport {
    return {
      corrupt: init?.corrupt ?? false,
      verifiedMs: init?.verifiedMs ?? 0,
      passPercent: init?.passPercent,
      setAside: init?.setAside ?? [],
      position: init?.position,
      hashMs: init?.hashMs,
    };
  },
  sizeOf: sizeIntegrityReport,
  encode(m: IntegrityReport): Uint8Array {
    const w = beginMessage(sizeIntegrityReport(m));
    writeIntegrityReport(m, w);
    return w.take();
  },
  write: writeIntegrityReport,
  encodeInto(m: IntegrityReport, w: WireWriter): void {
    w.reserve(sizeIntegrityReport(m));
    writeIntegrityReport(m, w);
  },
  decode(bytes: Uint8Array): IntegrityReport {
    const r = new WireReader(bytes);
    return readIntegrityReport(r, r.end);
  },
};

/** A state at one moment. */
export interface StatePosition {
  /** of the last applied entry */
  index: number;
  revision: number;
  /** -1 before the first compaction */
  compactRevision: number;
}

export function sizeStatePosition(m: StatePosition): number {
  let n = 0;
  if (m.index !== 0) n += 1 + sizeOfUint64(m.index);
  if (m.revision !== 0) n += 1 + sizeOfInt64(m.revision);
  if (m.compactRevision !== 0) n += 1 + sizeOfInt64(m.compactRevision);
  return n;
}

export function writeStatePosition(m: StatePosition, w: WireWriter): void {
  if (m.index !== 0) {
    w.byte(8);
    w.uint64(m.index);
  }
  if (m.revision !== 0) {
    w.byte(16);
    w.int64(m.revision);
  }
  if (m.compactRevision !== 0) {
    w.byte(24);
    w.int64(m.compactRevision);
  }
}

export function readStatePosition(r: WireReader, end: number): StatePosition {
  let index: number = 0;
  let revision: number = 0;
  let compactRevision: number = 0;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        index = r.uint64(end);
        break;
      case 16:
        revision = r.int64(end);
        break;
      case 24:
        compactRevision = r.int64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.StatePosition', StatePosition.fields);
    }
  }

  return { index, revision, compactRevision };
}

export const StatePosition: MessageType<StatePosition> = {
  typeName: 'understudy.v1.StatePosition',
  fields: [
    /* @__PURE__ */ describeField(1, 'index', 'uint64'),
    /* @__PURE__ */ describeField(2, 'revision', 'int64'),
    /* @__PURE__ */ describeField(3, 'compact_revision', 'int64'),
  ],
  create(init?: Partial<StatePosition>): StatePosition {
    return { index: init?.index ?? 0, revision: init?.revision ?? 0, compactRevision: init?.compactRevision ?? 0 };
  },
  sizeOf: sizeStatePosition,
  encode(m: StatePosition): Uint8Array {
    const w = beginMessage(sizeStatePosition(m));
    writeStatePosition(m, w);
    return w.take();
  },
  write: writeStatePosition,
  encodeInto(m: StatePosition, w: WireWriter): void {
    w.reserve(sizeStatePosition(m));
    writeStatePosition(m, w);
  },
  decode(bytes: Uint8Array): StatePosition {
    const r = new WireReader(bytes);
    return readStatePosition(r, r.end);
  },
};

/** A token needs a quorum, so the member verifies this login itself. */
export interface RescueRequest {
  user: string;
  password: string;
}

export function sizeRescueRequest(m: RescueRequest): number {
  let n = 0;
  if (m.user !== '') n += 1 + sizeOfString(m.user);
  if (m.password !== '') n += 1 + sizeOfString(m.password);
  return n;
}

export function writeRescueRequest(m: RescueRequest, w: WireWriter): void {
  if (m.user !== '') {
    w.byte(10);
    w.string(m.user);
  }
  if (m.password !== '') {
    w.byte(18);
    w.string(m.password);
  }
}

export function readRescueRequest(r: WireReader, end: number): RescueRequest {
  let user: string = '';
  let password: string = '';

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        user = r.string(end);
        break;
      case 18:
        password = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.RescueRequest', RescueRequest.fields);
    }
  }

  return { user, password };
}

export const RescueRequest: MessageType<RescueRequest> = {
  typeName: 'understudy.v1.RescueRequest',
  fields: [/* @__PURE__ */ describeField(1, 'user', 'string'), /* @__PURE__ */ describeField(2, 'password', 'string')],
  create(init?: Partial<RescueRequest>): RescueRequest {
    return { user: init?.user ?? '', password: init?.password ?? '' };
  },
  sizeOf: sizeRescueRequest,
  encode(m: RescueRequest): Uint8Array {
    const w = beginMessage(sizeRescueRequest(m));
    writeRescueRequest(m, w);
    return w.take();
  },
  write: writeRescueRequest,
  encodeInto(m: RescueRequest, w: WireWriter): void {
    w.reserve(sizeRescueRequest(m));
    writeRescueRequest(m, w);
  },
  decode(bytes: Uint8Array): RescueRequest {
    const r = new WireReader(bytes);
    return readRescueRequest(r, r.end);
  },
};

export type ScrubRequest = Record<never, never>;

export function sizeScrubRequest(_m: ScrubRequest): number {
  return 0;
}

export function writeScrubRequest(_m: ScrubRequest, _w: WireWriter): void {}

export function readScrubRequest(r: WireReader, end: number): ScrubRequest {
  while (r.pos < end) {
    const tag = r.tag(end);
    r.unexpected(tag, end, 'understudy.v1.ScrubRequest', ScrubRequest.fields);
  }

  return {};
}

export const ScrubRequest: MessageType<ScrubRequest> = {
  typeName: 'understudy.v1.ScrubRequest',
  fields: [],
  create(): ScrubRequest {
    return {};
  },
  sizeOf: sizeScrubRequest,
  encode(m: ScrubRequest): Uint8Array {
    const w = beginMessage(sizeScrubRequest(m));
    writeScrubRequest(m, w);
    return w.take();
  },
  write: writeScrubRequest,
  encodeInto(m: ScrubRequest, w: WireWriter): void {
    w.reserve(sizeScrubRequest(m));
    writeScrubRequest(m, w);
  },
  decode(bytes: Uint8Array): ScrubRequest {
    const r = new WireReader(bytes);
    return readScrubRequest(r, r.end);
  },
};

/** The counts are those during the call. */
export interface ScrubResponse {
  verifiedBytes: number;
  failedChecks: number;
  repairedRecords: number;
  /** describes what is not repaired; empty if nothing is left */
  corruption: string;
}

export function sizeScrubResponse(m: ScrubResponse): number {
  let n = 0;
  if (m.verifiedBytes !== 0) n += 1 + sizeOfUint64(m.verifiedBytes);
  if (m.failedChecks !== 0) n += 1 + sizeOfUint64(m.failedChecks);
  if (m.repairedRecords !== 0) n += 1 + sizeOfUint64(m.repairedRecords);
  if (m.corruption !== '') n += 1 + sizeOfString(m.corruption);
  return n;
}

export function writeScrubResponse(m: ScrubResponse, w: WireWriter): void {
  if (m.verifiedBytes !== 0) {
    w.byte(8);
    w.uint64(m.verifiedBytes);
  }
  if (m.failedChecks !== 0) {
    w.byte(16);
    w.uint64(m.failedChecks);
  }
  if (m.repairedRecords !== 0) {
    w.byte(24);
    w.uint64(m.repairedRecords);
  }
  if (m.corruption !== '') {
    w.byte(34);
    w.string(m.corruption);
  }
}

export function readScrubResponse(r: WireReader, end: number): ScrubResponse {
  let verifiedBytes: number = 0;
  let failedChecks: number = 0;
  let repairedRecords: number = 0;
  let corruption: string = '';

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        verifiedBytes = r.uint64(end);
        break;
      case 16:
        failedChecks = r.uint64(end);
        break;
      case 24:
        repairedRecords = r.uint64(end);
        break;
      case 34:
        corruption = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.ScrubResponse', ScrubResponse.fields);
    }
  }

  return { verifiedBytes, failedChecks, repairedRecords, corruption };
}

export const ScrubResponse: MessageType<ScrubResponse> = {
  typeName: 'understudy.v1.ScrubResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'verified_bytes', 'uint64'),
    /* @__PURE__ */ describeField(2, 'failed_checks', 'uint64'),
    /* @__PURE__ */ describeField(3, 'repaired_records', 'uint64'),
    /* @__PURE__ */ describeField(4, 'corruption', 'string'),
  ],
  create(init?: Partial<ScrubResponse>): ScrubResponse {
    return {
      verifiedBytes: init?.verifiedBytes ?? 0,
      failedChecks: init?.failedChecks ?? 0,
      repairedRecords: init?.repairedRecords ?? 0,
      corruption: init?.corruption ?? '',
    };
  },
  sizeOf: sizeScrubResponse,
  encode(m: ScrubResponse): Uint8Array {
    const w = beginMessage(sizeScrubResponse(m));
    writeScrubResponse(m, w);
    return w.take();
  },
  write: writeScrubResponse,
  encodeInto(m: ScrubResponse, w: WireWriter): void {
    w.reserve(sizeScrubResponse(m));
    writeScrubResponse(m, w);
  },
  decode(bytes: Uint8Array): ScrubResponse {
    const r = new WireReader(bytes);
    return readScrubResponse(r, r.end);
  },
};

export interface StateReadRequest {
  /** the name of a damaged state; empty for the state in use */
  setAside: string;
  /** store keys */
  keys: Uint8Array[];
  /** instead of keys: the records from this store key on */
  scanFrom?: Uint8Array | undefined;
}

export function sizeStateReadRequest(m: StateReadRequest): number {
  let n = 0;
  if (m.setAside !== '') n += 1 + sizeOfString(m.setAside);
  for (const item of m.keys) n += 1 + sizeOfLength(item.length);
  if (m.scanFrom !== undefined) n += 1 + sizeOfLength(m.scanFrom.length);
  return n;
}

export function writeStateReadRequest(m: StateReadRequest, w: WireWriter): void {
  if (m.setAside !== '') {
    w.byte(10);
    w.string(m.setAside);
  }
  for (const item of m.keys) {
    w.byte(18);
    w.bytes(item);
  }
  if (m.scanFrom !== undefined) {
    w.byte(26);
    w.bytes(m.scanFrom);
  }
}

export function readStateReadRequest(r: WireReader, end: number): StateReadRequest {
  let setAside: string = '';
  const keys: Uint8Array[] = [];
  let scanFrom: Uint8Array | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        setAside = r.string(end);
        break;
      case 18:
        keys.push(r.bytes(end));
        break;
      case 26:
        scanFrom = r.bytes(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.StateReadRequest', StateReadRequest.fields);
    }
  }

  return { setAside, keys, scanFrom };
}

export const StateReadRequest: MessageType<StateReadRequest> = {
  typeName: 'understudy.v1.StateReadRequest',
  fields: [
    /* @__PURE__ */ describeField(1, 'set_aside', 'string'),
    /* @__PURE__ */ describeField(2, 'keys', 'bytes', { repeated: true }),
    /* @__PURE__ */ describeField(3, 'scan_from', 'bytes', { oneof: '_scan_from' }),
  ],
  create(init?: Partial<StateReadRequest>): StateReadRequest {
    return { setAside: init?.setAside ?? '', keys: init?.keys ?? [], scanFrom: init?.scanFrom };
  },
  sizeOf: sizeStateReadRequest,
  encode(m: StateReadRequest): Uint8Array {
    const w = beginMessage(sizeStateReadRequest(m));
    writeStateReadRequest(m, w);
    return w.take();
  },
  write: writeStateReadRequest,
  encodeInto(m: StateReadRequest, w: WireWriter): void {
    w.reserve(sizeStateReadRequest(m));
    writeStateReadRequest(m, w);
  },
  decode(bytes: Uint8Array): StateReadRequest {
    const r = new WireReader(bytes);
    return readStateReadRequest(r, r.end);
  },
};

export interface StatePartRequest {
  transfer: number;
}

export function sizeStatePartRequest(m: StatePartRequest): number {
  let n = 0;
  if (m.transfer !== 0) n += 1 + sizeOfUint64(m.transfer);
  return n;
}

export function writeStatePartRequest(m: StatePartRequest, w: WireWriter): void {
  if (m.transfer !== 0) {
    w.byte(8);
    w.uint64(m.transfer);
  }
}

export function readStatePartRequest(r: WireReader, end: number): StatePartRequest {
  let transfer: number = 0;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        transfer = r.uint64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.StatePartRequest', StatePartRequest.fields);
    }
  }

  return { transfer };
}

export const StatePartRequest: MessageType<StatePartRequest> = {
  typeName: 'understudy.v1.StatePartRequest',
  fields: [/* @__PURE__ */ describeField(1, 'transfer', 'uint64')],
  create(init?: Partial<StatePartRequest>): StatePartRequest {
    return { transfer: init?.transfer ?? 0 };
  },
  sizeOf: sizeStatePartRequest,
  encode(m: StatePartRequest): Uint8Array {
    const w = beginMessage(sizeStatePartRequest(m));
    writeStatePartRequest(m, w);
    return w.take();
  },
  write: writeStatePartRequest,
  encodeInto(m: StatePartRequest, w: WireWriter): void {
    w.reserve(sizeStatePartRequest(m));
    writeStatePartRequest(m, w);
  },
  decode(bytes: Uint8Array): StatePartRequest {
    const r = new WireReader(bytes);
    return readStatePartRequest(r, r.end);
  },
};

export interface StateRecordsPart {
  data: Uint8Array;
  /** asks for the next part; 0 in the last one */
  transfer: number;
}

export function sizeStateRecordsPart(m: StateRecordsPart): number {
  let n = 0;
  if (m.data.length > 0) n += 1 + sizeOfLength(m.data.length);
  if (m.transfer !== 0) n += 1 + sizeOfUint64(m.transfer);
  return n;
}

export function writeStateRecordsPart(m: StateRecordsPart, w: WireWriter): void {
  if (m.data.length > 0) {
    w.byte(10);
    w.bytes(m.data);
  }
  if (m.transfer !== 0) {
    w.byte(16);
    w.uint64(m.transfer);
  }
}

export function readStateRecordsPart(r: WireReader, end: number): StateRecordsPart {
  let data: Uint8Array = EMPTY_BYTES;
  let transfer: number = 0;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        data = r.bytes(end);
        break;
      case 16:
        transfer = r.uint64(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.StateRecordsPart', StateRecordsPart.fields);
    }
  }

  return { data, transfer };
}

export const StateRecordsPart: MessageType<StateRecordsPart> = {
  typeName: 'understudy.v1.StateRecordsPart',
  fields: [/* @__PURE__ */ describeField(1, 'data', 'bytes'), /* @__PURE__ */ describeField(2, 'transfer', 'uint64')],
  create(init?: Partial<StateRecordsPart>): StateRecordsPart {
    return { data: init?.data ?? EMPTY_BYTES, transfer: init?.transfer ?? 0 };
  },
  sizeOf: sizeStateRecordsPart,
  encode(m: StateRecordsPart): Uint8Array {
    const w = beginMessage(sizeStateRecordsPart(m));
    writeStateRecordsPart(m, w);
    return w.take();
  },
  write: writeStateRecordsPart,
  encodeInto(m: StateRecordsPart, w: WireWriter): void {
    w.reserve(sizeStateRecordsPart(m));
    writeStateRecordsPart(m, w);
  },
  decode(bytes: Uint8Array): StateRecordsPart {
    const r = new WireReader(bytes);
    return readStateRecordsPart(r, r.end);
  },
};

export interface StateRecords {
  records: StateRecord[];
}

export function sizeStateRecords(m: StateRecords): number {
  let n = 0;
  for (const item of m.records) n += 1 + sizeOfLength(sizeStateRecord(item));
  return n;
}

export function writeStateRecords(m: StateRecords, w: WireWriter): void {
  for (const item of m.records) {
    w.byte(10);
    w.varint32(sizeStateRecord(item));
    writeStateRecord(item, w);
  }
}

export function readStateRecords(r: WireReader, end: number): StateRecords {
  const records: StateRecord[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        records.push(readStateRecord(r, r.nested(end)));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.StateRecords', StateRecords.fields);
    }
  }

  return { records };
}

export const StateRecords: MessageType<StateRecords> = {
  typeName: 'understudy.v1.StateRecords',
  fields: [/* @__PURE__ */ describeField(1, 'records', 'message', { repeated: true, messageType: () => StateRecord })],
  create(init?: Partial<StateRecords>): StateRecords {
    return { records: init?.records ?? [] };
  },
  sizeOf: sizeStateRecords,
  encode(m: StateRecords): Uint8Array {
    const w = beginMessage(sizeStateRecords(m));
    writeStateRecords(m, w);
    return w.take();
  },
  write: writeStateRecords,
  encodeInto(m: StateRecords, w: WireWriter): void {
    w.reserve(sizeStateRecords(m));
    writeStateRecords(m, w);
  },
  decode(bytes: Uint8Array): StateRecords {
    const r = new WireReader(bytes);
    return readStateRecords(r, r.end);
  },
};

export interface StateRecord {
  key: Uint8Array;
  value: Uint8Array;
}

export function sizeStateRecord(m: StateRecord): number {
  let n = 0;
  if (m.key.length > 0) n += 1 + sizeOfLength(m.key.length);
  if (m.value.length > 0) n += 1 + sizeOfLength(m.value.length);
  return n;
}

export function writeStateRecord(m: StateRecord, w: WireWriter): void {
  if (m.key.length > 0) {
    w.byte(10);
    w.bytes(m.key);
  }
  if (m.value.length > 0) {
    w.byte(18);
    w.bytes(m.value);
  }
}

export function readStateRecord(r: WireReader, end: number): StateRecord {
  let key: Uint8Array = EMPTY_BYTES;
  let value: Uint8Array = EMPTY_BYTES;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        key = r.bytes(end);
        break;
      case 18:
        value = r.bytes(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.StateRecord', StateRecord.fields);
    }
  }

  return { key, value };
}

export const StateRecord: MessageType<StateRecord> = {
  typeName: 'understudy.v1.StateRecord',
  fields: [/* @__PURE__ */ describeField(1, 'key', 'bytes'), /* @__PURE__ */ describeField(2, 'value', 'bytes')],
  create(init?: Partial<StateRecord>): StateRecord {
    return { key: init?.key ?? EMPTY_BYTES, value: init?.value ?? EMPTY_BYTES };
  },
  sizeOf: sizeStateRecord,
  encode(m: StateRecord): Uint8Array {
    const w = beginMessage(sizeStateRecord(m));
    writeStateRecord(m, w);
    return w.take();
  },
  write: writeStateRecord,
  encodeInto(m: StateRecord, w: WireWriter): void {
    w.reserve(sizeStateRecord(m));
    writeStateRecord(m, w);
  },
  decode(bytes: Uint8Array): StateRecord {
    const r = new WireReader(bytes);
    return readStateRecord(r, r.end);
  },
};

export interface InspectRequest {
  /** ids of members, or registrations of standbys; unknown ones are skipped */
  dial: number[];
}

export function sizeInspectRequest(m: InspectRequest): number {
  let n = 0;
  for (const item of m.dial) n += 1 + sizeOfUint64(item);
  return n;
}

export function writeInspectRequest(m: InspectRequest, w: WireWriter): void {
  for (const item of m.dial) {
    w.byte(8);
    w.uint64(item);
  }
}

export function readInspectRequest(r: WireReader, end: number): InspectRequest {
  const dial: number[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        dial.push(r.uint64(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.InspectRequest', InspectRequest.fields);
    }
  }

  return { dial };
}

export const InspectRequest: MessageType<InspectRequest> = {
  typeName: 'understudy.v1.InspectRequest',
  fields: [/* @__PURE__ */ describeField(1, 'dial', 'uint64', { repeated: true })],
  create(init?: Partial<InspectRequest>): InspectRequest {
    return { dial: init?.dial ?? [] };
  },
  sizeOf: sizeInspectRequest,
  encode(m: InspectRequest): Uint8Array {
    const w = beginMessage(sizeInspectRequest(m));
    writeInspectRequest(m, w);
    return w.take();
  },
  write: writeInspectRequest,
  encodeInto(m: InspectRequest, w: WireWriter): void {
    w.reserve(sizeInspectRequest(m));
    writeInspectRequest(m, w);
  },
  decode(bytes: Uint8Array): InspectRequest {
    const r = new WireReader(bytes);
    return readInspectRequest(r, r.end);
  },
};

export interface InspectResponse {
  profile: InspectedProfile | undefined;
  dials: InspectedDial[];
  /** the voters to which this member has no stream */
  unconnected: number[];
  /** absent from standbys, which report it themselves */
  security?: MachineSecurity | undefined;
}

export function sizeInspectResponse(m: InspectResponse): number {
  let n = 0;
  if (m.profile !== undefined) n += 1 + sizeOfLength(sizeInspectedProfile(m.profile));
  for (const item of m.dials) n += 1 + sizeOfLength(sizeInspectedDial(item));
  for (const item of m.unconnected) n += 1 + sizeOfUint64(item);
  if (m.security !== undefined) n += 2 + sizeOfLength(sizeMachineSecurity(m.security));
  return n;
}

export function writeInspectResponse(m: InspectResponse, w: WireWriter): void {
  if (m.profile !== undefined) {
    w.byte(10);
    w.varint32(sizeInspectedProfile(m.profile));
    writeInspectedProfile(m.profile, w);
  }
  for (const item of m.dials) {
    w.byte(18);
    w.varint32(sizeInspectedDial(item));
    writeInspectedDial(item, w);
  }
  for (const item of m.unconnected) {
    w.byte(24);
    w.uint64(item);
  }
  if (m.security !== undefined) {
    w.varint32(322);
    w.varint32(sizeMachineSecurity(m.security));
    writeMachineSecurity(m.security, w);
  }
}

export function readInspectResponse(r: WireReader, end: number): InspectResponse {
  let profile: InspectedProfile | undefined = undefined;
  const dials: InspectedDial[] = [];
  const unconnected: number[] = [];
  let security: MachineSecurity | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        profile = readInspectedProfile(r, r.nested(end));
        break;
      case 18:
        dials.push(readInspectedDial(r, r.nested(end)));
        break;
      case 24:
        unconnected.push(r.uint64(end));
        break;
      case 322:
        security = readMachineSecurity(r, r.nested(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.InspectResponse', InspectResponse.fields);
    }
  }

  return { profile, dials, unconnected, security };
}

export const InspectResponse: MessageType<InspectResponse> = {
  typeName: 'understudy.v1.InspectResponse',
  fields: [
    /* @__PURE__ */ describeField(1, 'profile', 'message', { messageType: () => InspectedProfile }),
    /* @__PURE__ */ describeField(2, 'dials', 'message', { repeated: true, messageType: () => InspectedDial }),
    /* @__PURE__ */ describeField(3, 'unconnected', 'uint64', { repeated: true }),
    /* @__PURE__ */ describeField(40, 'security', 'message', {
      oneof: '_security',
      messageType: () => MachineSecurity,
    }),
  ],
  create(init?: Partial<InspectResponse>): InspectResponse {
    return {
      profile: init?.profile,
      dials: init?.dials ?? [],
      unconnected: init?.unconnected ?? [],
      security: init?.security,
    };
  },
  sizeOf: sizeInspectResponse,
  encode(m: InspectResponse): Uint8Array {
    const w = beginMessage(sizeInspectResponse(m));
    writeInspectResponse(m, w);
    return w.take();
  },
  write: writeInspectResponse,
  encodeInto(m: InspectResponse, w: WireWriter): void {
    w.reserve(sizeInspectResponse(m));
    writeInspectResponse(m, w);
  },
  decode(bytes: Uint8Array): InspectResponse {
    const r = new WireReader(bytes);
    return readInspectResponse(r, r.end);
  },
};

export interface InspectedDial {
  id: number;
  /** empty: the expected machine answered */
  failure: string;
}

export function sizeInspectedDial(m: InspectedDial): number {
  let n = 0;
  if (m.id !== 0) n += 1 + sizeOfUint64(m.id);
  if (m.failure !== '') n += 1 + sizeOfString(m.failure);
  return n;
}

export function writeInspectedDial(m: InspectedDial, w: WireWriter): void {
  if (m.id !== 0) {
    w.byte(8);
    w.uint64(m.id);
  }
  if (m.failure !== '') {
    w.byte(18);
    w.string(m.failure);
  }
}

export function readInspectedDial(r: WireReader, end: number): InspectedDial {
  let id: number = 0;
  let failure: string = '';

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        id = r.uint64(end);
        break;
      case 18:
        failure = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.InspectedDial', InspectedDial.fields);
    }
  }

  return { id, failure };
}

export const InspectedDial: MessageType<InspectedDial> = {
  typeName: 'understudy.v1.InspectedDial',
  fields: [
    /* @__PURE__ */ describeField(1, 'ID', 'uint64', { localName: 'id' }),
    /* @__PURE__ */ describeField(2, 'failure', 'string'),
  ],
  create(init?: Partial<InspectedDial>): InspectedDial {
    return { id: init?.id ?? 0, failure: init?.failure ?? '' };
  },
  sizeOf: sizeInspectedDial,
  encode(m: InspectedDial): Uint8Array {
    const w = beginMessage(sizeInspectedDial(m));
    writeInspectedDial(m, w);
    return w.take();
  },
  write: writeInspectedDial,
  encodeInto(m: InspectedDial, w: WireWriter): void {
    w.reserve(sizeInspectedDial(m));
    writeInspectedDial(m, w);
  },
  decode(bytes: Uint8Array): InspectedDial {
    const r = new WireReader(bytes);
    return readInspectedDial(r, r.end);
  },
};

/** See MachineProfile in @understudy/membership. */
export interface InspectedProfile {
  diskBytes?: number | undefined;
  heapBytes?: number | undefined;
  totalBytes?: number | undefined;
  canWrite: boolean;
  quotaBytes: number;
  maxRequestBytes: number;
  maxTxnOps: number;
  heartbeatIntervalMs: number;
  electionTimeoutMs: number;
  tokenScheme: string;
  requiresClientCertificates: boolean;
  issuesTokens: boolean;
  certificateFault: string;
  compacts?: boolean | undefined;
  hasPlainPeerPort?: boolean | undefined;
  hasExpiredCertificate?: boolean | undefined;
  exitsOnRemoval?: boolean | undefined;
}

export function sizeInspectedProfile(m: InspectedProfile): number {
  let n = 0;
  if (m.diskBytes !== undefined) n += 1 + sizeOfUint64(m.diskBytes);
  if (m.heapBytes !== undefined) n += 1 + sizeOfUint64(m.heapBytes);
  if (m.totalBytes !== undefined) n += 1 + sizeOfUint64(m.totalBytes);
  if (m.canWrite) n += 2;
  if (m.quotaBytes !== 0) n += 1 + sizeOfUint64(m.quotaBytes);
  if (m.maxRequestBytes !== 0) n += 1 + sizeOfUint64(m.maxRequestBytes);
  if (m.maxTxnOps !== 0) n += 1 + sizeOfUint64(m.maxTxnOps);
  if (m.heartbeatIntervalMs !== 0) n += 1 + sizeOfUint64(m.heartbeatIntervalMs);
  if (m.electionTimeoutMs !== 0) n += 1 + sizeOfUint64(m.electionTimeoutMs);
  if (m.tokenScheme !== '') n += 1 + sizeOfString(m.tokenScheme);
  if (m.requiresClientCertificates) n += 2;
  if (m.issuesTokens) n += 2;
  if (m.certificateFault !== '') n += 1 + sizeOfString(m.certificateFault);
  if (m.compacts !== undefined) n += 2;
  if (m.hasPlainPeerPort !== undefined) n += 3;
  if (m.hasExpiredCertificate !== undefined) n += 3;
  if (m.exitsOnRemoval !== undefined) n += 3;
  return n;
}

export function writeInspectedProfile(m: InspectedProfile, w: WireWriter): void {
  if (m.diskBytes !== undefined) {
    w.byte(8);
    w.uint64(m.diskBytes);
  }
  if (m.heapBytes !== undefined) {
    w.byte(16);
    w.uint64(m.heapBytes);
  }
  if (m.totalBytes !== undefined) {
    w.byte(24);
    w.uint64(m.totalBytes);
  }
  if (m.canWrite) {
    w.byte(32);
    w.bool(m.canWrite);
  }
  if (m.quotaBytes !== 0) {
    w.byte(40);
    w.uint64(m.quotaBytes);
  }
  if (m.maxRequestBytes !== 0) {
    w.byte(48);
    w.uint64(m.maxRequestBytes);
  }
  if (m.maxTxnOps !== 0) {
    w.byte(56);
    w.uint64(m.maxTxnOps);
  }
  if (m.heartbeatIntervalMs !== 0) {
    w.byte(64);
    w.uint64(m.heartbeatIntervalMs);
  }
  if (m.electionTimeoutMs !== 0) {
    w.byte(72);
    w.uint64(m.electionTimeoutMs);
  }
  if (m.tokenScheme !== '') {
    w.byte(82);
    w.string(m.tokenScheme);
  }
  if (m.requiresClientCertificates) {
    w.byte(88);
    w.bool(m.requiresClientCertificates);
  }
  if (m.issuesTokens) {
    w.byte(96);
    w.bool(m.issuesTokens);
  }
  if (m.certificateFault !== '') {
    w.byte(106);
    w.string(m.certificateFault);
  }
  if (m.compacts !== undefined) {
    w.byte(112);
    w.bool(m.compacts);
  }
  if (m.hasPlainPeerPort !== undefined) {
    w.varint32(320);
    w.bool(m.hasPlainPeerPort);
  }
  if (m.hasExpiredCertificate !== undefined) {
    w.varint32(328);
    w.bool(m.hasExpiredCertificate);
  }
  if (m.exitsOnRemoval !== undefined) {
    w.varint32(336);
    w.bool(m.exitsOnRemoval);
  }
}

export function readInspectedProfile(r: WireReader, end: number): InspectedProfile {
  let diskBytes: number | undefined = undefined;
  let heapBytes: number | undefined = undefined;
  let totalBytes: number | undefined = undefined;
  let canWrite: boolean = false;
  let quotaBytes: number = 0;
  let maxRequestBytes: number = 0;
  let maxTxnOps: number = 0;
  let heartbeatIntervalMs: number = 0;
  let electionTimeoutMs: number = 0;
  let tokenScheme: string = '';
  let requiresClientCertificates: boolean = false;
  let issuesTokens: boolean = false;
  let certificateFault: string = '';
  let compacts: boolean | undefined = undefined;
  let hasPlainPeerPort: boolean | undefined = undefined;
  let hasExpiredCertificate: boolean | undefined = undefined;
  let exitsOnRemoval: boolean | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 8:
        diskBytes = r.uint64(end);
        break;
      case 16:
        heapBytes = r.uint64(end);
        break;
      case 24:
        totalBytes = r.uint64(end);
        break;
      case 32:
        canWrite = r.bool(end);
        break;
      case 40:
        quotaBytes = r.uint64(end);
        break;
      case 48:
        maxRequestBytes = r.uint64(end);
        break;
      case 56:
        maxTxnOps = r.uint64(end);
        break;
      case 64:
        heartbeatIntervalMs = r.uint64(end);
        break;
      case 72:
        electionTimeoutMs = r.uint64(end);
        break;
      case 82:
        tokenScheme = r.string(end);
        break;
      case 88:
        requiresClientCertificates = r.bool(end);
        break;
      case 96:
        issuesTokens = r.bool(end);
        break;
      case 106:
        certificateFault = r.string(end);
        break;
      case 112:
        compacts = r.bool(end);
        break;
      case 320:
        hasPlainPeerPort = r.bool(end);
        break;
      case 328:
        hasExpiredCertificate = r.bool(end);
        break;
      case 336:
        exitsOnRemoval = r.bool(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.InspectedProfile', InspectedProfile.fields);
    }
  }

  return {
    diskBytes,
    heapBytes,
    totalBytes,
    canWrite,
    quotaBytes,
    maxRequestBytes,
    maxTxnOps,
    heartbeatIntervalMs,
    electionTimeoutMs,
    tokenScheme,
    requiresClientCertificates,
    issuesTokens,
    certificateFault,
    compacts,
    hasPlainPeerPort,
    hasExpiredCertificate,
    exitsOnRemoval,
  };
}

export const InspectedProfile: MessageType<InspectedProfile> = {
  typeName: 'understudy.v1.InspectedProfile',
  fields: [
    /* @__PURE__ */ describeField(1, 'disk_bytes', 'uint64', { oneof: '_disk_bytes' }),
    /* @__PURE__ */ describeField(2, 'heap_bytes', 'uint64', { oneof: '_heap_bytes' }),
    /* @__PURE__ */ describeField(3, 'total_bytes', 'uint64', { oneof: '_total_bytes' }),
    /* @__PURE__ */ describeField(4, 'can_write', 'bool'),
    /* @__PURE__ */ describeField(5, 'quota_bytes', 'uint64'),
    /* @__PURE__ */ describeField(6, 'max_request_bytes', 'uint64'),
    /* @__PURE__ */ describeField(7, 'max_txn_ops', 'uint64'),
    /* @__PURE__ */ describeField(8, 'heartbeat_interval_ms', 'uint64'),
    /* @__PURE__ */ describeField(9, 'election_timeout_ms', 'uint64'),
    /* @__PURE__ */ describeField(10, 'token_scheme', 'string'),
    /* @__PURE__ */ describeField(11, 'requires_client_certificates', 'bool'),
    /* @__PURE__ */ describeField(12, 'issues_tokens', 'bool'),
    /* @__PURE__ */ describeField(13, 'certificate_fault', 'string'),
    /* @__PURE__ */ describeField(14, 'compacts', 'bool', { oneof: '_compacts' }),
    /* @__PURE__ */ describeField(40, 'has_plain_peer_port', 'bool', { oneof: '_has_plain_peer_port' }),
    /* @__PURE__ */ describeField(41, 'has_expired_certificate', 'bool', { oneof: '_has_expired_certificate' }),
    /* @__PURE__ */ describeField(42, 'exits_on_removal', 'bool', { oneof: '_exits_on_removal' }),
  ],
  create(init?: Partial<InspectedProfile>): InspectedProfile {
    return {
      diskBytes: init?.diskBytes,
      heapBytes: init?.heapBytes,
      totalBytes: init?.totalBytes,
      canWrite: init?.canWrite ?? false,
      quotaBytes: init?.quotaBytes ?? 0,
      maxRequestBytes: init?.maxRequestBytes ?? 0,
      maxTxnOps: init?.maxTxnOps ?? 0,
      heartbeatIntervalMs: init?.heartbeatIntervalMs ?? 0,
      electionTimeoutMs: init?.electionTimeoutMs ?? 0,
      tokenScheme: init?.tokenScheme ?? '',
      requiresClientCertificates: init?.requiresClientCertificates ?? false,
      issuesTokens: init?.issuesTokens ?? false,
      certificateFault: init?.certificateFault ?? '',
      compacts: init?.compacts,
      hasPlainPeerPort: init?.hasPlainPeerPort,
      hasExpiredCertificate: init?.hasExpiredCertificate,
      exitsOnRemoval: init?.exitsOnRemoval,
    };
  },
  sizeOf: sizeInspectedProfile,
  encode(m: InspectedProfile): Uint8Array {
    const w = beginMessage(sizeInspectedProfile(m));
    writeInspectedProfile(m, w);
    return w.take();
  },
  write: writeInspectedProfile,
  encodeInto(m: InspectedProfile, w: WireWriter): void {
    w.reserve(sizeInspectedProfile(m));
    writeInspectedProfile(m, w);
  },
  decode(bytes: Uint8Array): InspectedProfile {
    const r = new WireReader(bytes);
    return readInspectedProfile(r, r.end);
  },
};

/** Whom a machine admits, and when its certificates expire. It contains no secret. */
export interface MachineSecurity {
  clients: PortSecurity | undefined;
  peers: PortSecurity | undefined;
  certificates: CertificateExpiry[];
  /** the common name of a client's certificate is its user */
  certificateLogin: boolean;
  /** identifies the key that verifies JWTs; empty for simple tokens */
  tokenKey: string;
  hasSecret: boolean;
  /** absent if it has no backup URL */
  encryptsBackups?: boolean | undefined;
  /** their files have changed, and cannot be loaded */
  unusableFlags: string[];
  /** of the key that encrypts; absent without one */
  backupKeyId?: string | undefined;
  /** why a standby reaches no voter's client port; absent if it does */
  forwardingFault?: string | undefined;
}

export function sizeMachineSecurity(m: MachineSecurity): number {
  let n = 0;
  if (m.clients !== undefined) n += 1 + sizeOfLength(sizePortSecurity(m.clients));
  if (m.peers !== undefined) n += 1 + sizeOfLength(sizePortSecurity(m.peers));
  for (const item of m.certificates) n += 1 + sizeOfLength(sizeCertificateExpiry(item));
  if (m.certificateLogin) n += 2;
  if (m.tokenKey !== '') n += 1 + sizeOfString(m.tokenKey);
  if (m.hasSecret) n += 2;
  if (m.encryptsBackups !== undefined) n += 2;
  for (const item of m.unusableFlags) n += 1 + sizeOfString(item);
  if (m.backupKeyId !== undefined) n += 1 + sizeOfString(m.backupKeyId);
  if (m.forwardingFault !== undefined) n += 1 + sizeOfString(m.forwardingFault);
  return n;
}

export function writeMachineSecurity(m: MachineSecurity, w: WireWriter): void {
  if (m.clients !== undefined) {
    w.byte(10);
    w.varint32(sizePortSecurity(m.clients));
    writePortSecurity(m.clients, w);
  }
  if (m.peers !== undefined) {
    w.byte(18);
    w.varint32(sizePortSecurity(m.peers));
    writePortSecurity(m.peers, w);
  }
  for (const item of m.certificates) {
    w.byte(26);
    w.varint32(sizeCertificateExpiry(item));
    writeCertificateExpiry(item, w);
  }
  if (m.certificateLogin) {
    w.byte(32);
    w.bool(m.certificateLogin);
  }
  if (m.tokenKey !== '') {
    w.byte(42);
    w.string(m.tokenKey);
  }
  if (m.hasSecret) {
    w.byte(48);
    w.bool(m.hasSecret);
  }
  if (m.encryptsBackups !== undefined) {
    w.byte(56);
    w.bool(m.encryptsBackups);
  }
  for (const item of m.unusableFlags) {
    w.byte(66);
    w.string(item);
  }
  if (m.backupKeyId !== undefined) {
    w.byte(74);
    w.string(m.backupKeyId);
  }
  if (m.forwardingFault !== undefined) {
    w.byte(82);
    w.string(m.forwardingFault);
  }
}

export function readMachineSecurity(r: WireReader, end: number): MachineSecurity {
  let clients: PortSecurity | undefined = undefined;
  let peers: PortSecurity | undefined = undefined;
  const certificates: CertificateExpiry[] = [];
  let certificateLogin: boolean = false;
  let tokenKey: string = '';
  let hasSecret: boolean = false;
  let encryptsBackups: boolean | undefined = undefined;
  const unusableFlags: string[] = [];
  let backupKeyId: string | undefined = undefined;
  let forwardingFault: string | undefined = undefined;

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        clients = readPortSecurity(r, r.nested(end));
        break;
      case 18:
        peers = readPortSecurity(r, r.nested(end));
        break;
      case 26:
        certificates.push(readCertificateExpiry(r, r.nested(end)));
        break;
      case 32:
        certificateLogin = r.bool(end);
        break;
      case 42:
        tokenKey = r.string(end);
        break;
      case 48:
        hasSecret = r.bool(end);
        break;
      case 56:
        encryptsBackups = r.bool(end);
        break;
      case 66:
        unusableFlags.push(r.string(end));
        break;
      case 74:
        backupKeyId = r.string(end);
        break;
      case 82:
        forwardingFault = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.MachineSecurity', MachineSecurity.fields);
    }
  }

  return {
    clients,
    peers,
    certificates,
    certificateLogin,
    tokenKey,
    hasSecret,
    encryptsBackups,
    unusableFlags,
    backupKeyId,
    forwardingFault,
  };
}

export const MachineSecurity: MessageType<MachineSecurity> = {
  typeName: 'understudy.v1.MachineSecurity',
  fields: [
    /* @__PURE__ */ describeField(1, 'clients', 'message', { messageType: () => PortSecurity }),
    /* @__PURE__ */ describeField(2, 'peers', 'message', { messageType: () => PortSecurity }),
    /* @__PURE__ */ describeField(3, 'certificates', 'message', {
      repeated: true,
      messageType: () => CertificateExpiry,
    }),
    /* @__PURE__ */ describeField(4, 'certificate_login', 'bool'),
    /* @__PURE__ */ describeField(5, 'token_key', 'string'),
    /* @__PURE__ */ describeField(6, 'has_secret', 'bool'),
    /* @__PURE__ */ describeField(7, 'encrypts_backups', 'bool', { oneof: '_encrypts_backups' }),
    /* @__PURE__ */ describeField(8, 'unusable_flags', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(9, 'backup_key_id', 'string', { oneof: '_backup_key_id' }),
    /* @__PURE__ */ describeField(10, 'forwarding_fault', 'string', { oneof: '_forwarding_fault' }),
  ],
  create(init?: Partial<MachineSecurity>): MachineSecurity {
    return {
      clients: init?.clients,
      peers: init?.peers,
      certificates: init?.certificates ?? [],
      certificateLogin: init?.certificateLogin ?? false,
      tokenKey: init?.tokenKey ?? '',
      hasSecret: init?.hasSecret ?? false,
      encryptsBackups: init?.encryptsBackups,
      unusableFlags: init?.unusableFlags ?? [],
      backupKeyId: init?.backupKeyId,
      forwardingFault: init?.forwardingFault,
    };
  },
  sizeOf: sizeMachineSecurity,
  encode(m: MachineSecurity): Uint8Array {
    const w = beginMessage(sizeMachineSecurity(m));
    writeMachineSecurity(m, w);
    return w.take();
  },
  write: writeMachineSecurity,
  encodeInto(m: MachineSecurity, w: WireWriter): void {
    w.reserve(sizeMachineSecurity(m));
    writeMachineSecurity(m, w);
  },
  decode(bytes: Uint8Array): MachineSecurity {
    const r = new WireReader(bytes);
    return readMachineSecurity(r, r.end);
  },
};

export interface PortSecurity {
  /** where it listens without TLS */
  plainUrls: string[];
  /** it listens with TLS somewhere; the following fields describe that */
  hasTls: boolean;
  /** digests of the trusted CAs' keys; empty: callers need no certificate */
  caKeys: string[];
  /** digests of their names, in the same order */
  caSubjects: string[];
  /** digests of their issuers' names, in the same order */
  caIssuers: string[];
  allowedCns: string[];
  allowedHosts: string[];
  /** the common name and the hosts of its own certificate */
  ownNames: string[];
  /** the number of revoked certificates */
  revoked: number;
  revokedDigest: string;
  requiresTls13: boolean;
  /** empty: the defaults */
  ciphers: string[];
}

export function sizePortSecurity(m: PortSecurity): number {
  let n = 0;
  for (const item of m.plainUrls) n += 1 + sizeOfString(item);
  if (m.hasTls) n += 2;
  for (const item of m.caKeys) n += 1 + sizeOfString(item);
  for (const item of m.caSubjects) n += 1 + sizeOfString(item);
  for (const item of m.caIssuers) n += 1 + sizeOfString(item);
  for (const item of m.allowedCns) n += 1 + sizeOfString(item);
  for (const item of m.allowedHosts) n += 1 + sizeOfString(item);
  for (const item of m.ownNames) n += 1 + sizeOfString(item);
  if (m.revoked !== 0) n += 1 + sizeOfUint64(m.revoked);
  if (m.revokedDigest !== '') n += 1 + sizeOfString(m.revokedDigest);
  if (m.requiresTls13) n += 2;
  for (const item of m.ciphers) n += 1 + sizeOfString(item);
  return n;
}

export function writePortSecurity(m: PortSecurity, w: WireWriter): void {
  for (const item of m.plainUrls) {
    w.byte(10);
    w.string(item);
  }
  if (m.hasTls) {
    w.byte(16);
    w.bool(m.hasTls);
  }
  for (const item of m.caKeys) {
    w.byte(26);
    w.string(item);
  }
  for (const item of m.caSubjects) {
    w.byte(34);
    w.string(item);
  }
  for (const item of m.caIssuers) {
    w.byte(42);
    w.string(item);
  }
  for (const item of m.allowedCns) {
    w.byte(50);
    w.string(item);
  }
  for (const item of m.allowedHosts) {
    w.byte(58);
    w.string(item);
  }
  for (const item of m.ownNames) {
    w.byte(66);
    w.string(item);
  }
  if (m.revoked !== 0) {
    w.byte(72);
    w.uint64(m.revoked);
  }
  if (m.revokedDigest !== '') {
    w.byte(82);
    w.string(m.revokedDigest);
  }
  if (m.requiresTls13) {
    w.byte(88);
    w.bool(m.requiresTls13);
  }
  for (const item of m.ciphers) {
    w.byte(98);
    w.string(item);
  }
}

export function readPortSecurity(r: WireReader, end: number): PortSecurity {
  const plainUrls: string[] = [];
  let hasTls: boolean = false;
  const caKeys: string[] = [];
  const caSubjects: string[] = [];
  const caIssuers: string[] = [];
  const allowedCns: string[] = [];
  const allowedHosts: string[] = [];
  const ownNames: string[] = [];
  let revoked: number = 0;
  let revokedDigest: string = '';
  let requiresTls13: boolean = false;
  const ciphers: string[] = [];

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        plainUrls.push(r.string(end));
        break;
      case 16:
        hasTls = r.bool(end);
        break;
      case 26:
        caKeys.push(r.string(end));
        break;
      case 34:
        caSubjects.push(r.string(end));
        break;
      case 42:
        caIssuers.push(r.string(end));
        break;
      case 50:
        allowedCns.push(r.string(end));
        break;
      case 58:
        allowedHosts.push(r.string(end));
        break;
      case 66:
        ownNames.push(r.string(end));
        break;
      case 72:
        revoked = r.uint64(end);
        break;
      case 82:
        revokedDigest = r.string(end);
        break;
      case 88:
        requiresTls13 = r.bool(end);
        break;
      case 98:
        ciphers.push(r.string(end));
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.PortSecurity', PortSecurity.fields);
    }
  }

  return {
    plainUrls,
    hasTls,
    caKeys,
    caSubjects,
    caIssuers,
    allowedCns,
    allowedHosts,
    ownNames,
    revoked,
    revokedDigest,
    requiresTls13,
    ciphers,
  };
}

export const PortSecurity: MessageType<PortSecurity> = {
  typeName: 'understudy.v1.PortSecurity',
  fields: [
    /* @__PURE__ */ describeField(1, 'plain_urls', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(2, 'has_tls', 'bool'),
    /* @__PURE__ */ describeField(3, 'ca_keys', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(4, 'ca_subjects', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(5, 'ca_issuers', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(6, 'allowed_cns', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(7, 'allowed_hosts', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(8, 'own_names', 'string', { repeated: true }),
    /* @__PURE__ */ describeField(9, 'revoked', 'uint64'),
    /* @__PURE__ */ describeField(10, 'revoked_digest', 'string'),
    /* @__PURE__ */ describeField(11, 'requires_tls13', 'bool'),
    /* @__PURE__ */ describeField(12, 'ciphers', 'string', { repeated: true }),
  ],
  create(init?: Partial<PortSecurity>): PortSecurity {
    return {
      plainUrls: init?.plainUrls ?? [],
      hasTls: init?.hasTls ?? false,
      caKeys: init?.caKeys ?? [],
      caSubjects: init?.caSubjects ?? [],
      caIssuers: init?.caIssuers ?? [],
      allowedCns: init?.allowedCns ?? [],
      allowedHosts: init?.allowedHosts ?? [],
      ownNames: init?.ownNames ?? [],
      revoked: init?.revoked ?? 0,
      revokedDigest: init?.revokedDigest ?? '',
      requiresTls13: init?.requiresTls13 ?? false,
      ciphers: init?.ciphers ?? [],
    };
  },
  sizeOf: sizePortSecurity,
  encode(m: PortSecurity): Uint8Array {
    const w = beginMessage(sizePortSecurity(m));
    writePortSecurity(m, w);
    return w.take();
  },
  write: writePortSecurity,
  encodeInto(m: PortSecurity, w: WireWriter): void {
    w.reserve(sizePortSecurity(m));
    writePortSecurity(m, w);
  },
  decode(bytes: Uint8Array): PortSecurity {
    const r = new WireReader(bytes);
    return readPortSecurity(r, r.end);
  },
};

export interface CertificateExpiry {
  flag: string;
  isCa: boolean;
  /** since 1970 */
  expiresMs: number;
  /** valid, due or expired, by the machine's own clock */
  state: string;
}

export function sizeCertificateExpiry(m: CertificateExpiry): number {
  let n = 0;
  if (m.flag !== '') n += 1 + sizeOfString(m.flag);
  if (m.isCa) n += 2;
  if (m.expiresMs !== 0) n += 1 + sizeOfInt64(m.expiresMs);
  if (m.state !== '') n += 1 + sizeOfString(m.state);
  return n;
}

export function writeCertificateExpiry(m: CertificateExpiry, w: WireWriter): void {
  if (m.flag !== '') {
    w.byte(10);
    w.string(m.flag);
  }
  if (m.isCa) {
    w.byte(16);
    w.bool(m.isCa);
  }
  if (m.expiresMs !== 0) {
    w.byte(24);
    w.int64(m.expiresMs);
  }
  if (m.state !== '') {
    w.byte(34);
    w.string(m.state);
  }
}

export function readCertificateExpiry(r: WireReader, end: number): CertificateExpiry {
  let flag: string = '';
  let isCa: boolean = false;
  let expiresMs: number = 0;
  let state: string = '';

  while (r.pos < end) {
    const tag = r.tag(end);
    switch (tag) {
      case 10:
        flag = r.string(end);
        break;
      case 16:
        isCa = r.bool(end);
        break;
      case 24:
        expiresMs = r.int64(end);
        break;
      case 34:
        state = r.string(end);
        break;
      default:
        r.unexpected(tag, end, 'understudy.v1.CertificateExpiry', CertificateExpiry.fields);
    }
  }

  return { flag, isCa, expiresMs, state };
}

export const CertificateExpiry: MessageType<CertificateExpiry> = {
  typeName: 'understudy.v1.CertificateExpiry',
  fields: [
    /* @__PURE__ */ describeField(1, 'flag', 'string'),
    /* @__PURE__ */ describeField(2, 'is_ca', 'bool'),
    /* @__PURE__ */ describeField(3, 'expires_ms', 'int64'),
    /* @__PURE__ */ describeField(4, 'state', 'string'),
  ],
  create(init?: Partial<CertificateExpiry>): CertificateExpiry {
    return {
      flag: init?.flag ?? '',
      isCa: init?.isCa ?? false,
      expiresMs: init?.expiresMs ?? 0,
      state: init?.state ?? '',
    };
  },
  sizeOf: sizeCertificateExpiry,
  encode(m: CertificateExpiry): Uint8Array {
    const w = beginMessage(sizeCertificateExpiry(m));
    writeCertificateExpiry(m, w);
    return w.take();
  },
  write: writeCertificateExpiry,
  encodeInto(m: CertificateExpiry, w: WireWriter): void {
    w.reserve(sizeCertificateExpiry(m));
    writeCertificateExpiry(m, w);
  },
  decode(bytes: Uint8Array): CertificateExpiry {
    const r = new WireReader(bytes);
    return readCertificateExpiry(r, r.end);
  },
};
