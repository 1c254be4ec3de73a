/** The messages between a standby and a member. The host encodes them. */

export interface StandbyReport {
  /** Random; the machine chooses it each time that it becomes a standby. */
  registration: string;
  name: string;
  peerUrls: string[];
  clientUrls: string[];
  zone: string;
  standbyOnly: boolean;
  minProtocol: number;
  maxProtocol: number;
  /** 0 if the standby knows no cluster yet. */
  clusterId: number;
  /** Asks the leader to delete the registration. */
  leaving: boolean;
  /** The index of the newest configuration that the standby knows. */
  configIndex: number;
  /** The HMAC of the challenge. An empty one asks for a challenge. */
  proof?: Uint8Array | undefined;
  /** The proofs for further secrets, concatenated. */
  moreProofs?: Uint8Array | undefined;
  /** The standby does not register, and only wants to hear of each new leader. */
  watch?: boolean | undefined;
  /** Folders with data that the cluster may lack, separated by spaces. */
  keptFolders?: string | undefined;
  keptBytes?: number | undefined;
  /** See `ProtocolRange.release`. */
  release?: string | undefined;
  /** What the standby's host tells the leader's host. This package does not read it. */
  hostReport?: Uint8Array | undefined;
}

/** The member that sends a message. */
export interface MessageHeader {
  clusterId: number;
  memberId: number;
  raftTerm: number;
  /** The host's version of its state. This package does not read it. */
  revision: number;
}

export interface StandbyInstruction {
  header: MessageHeader | undefined;
  clusterId: number;
  members: { id: number; name: string; peerUrls: string[]; clientUrls: string[]; isLearner: boolean }[];
  /** The index at which `members` was read. */
  configIndex: number;
  /** 0 if none is known. */
  leader: number;
  policy: { activeSize: number; syncIntervalMs: number; removeDelayMs: number; spareLearners?: boolean } | undefined;
  /** The time until the next report. */
  nextCheckMs: number;
  /** The standby may be activated at any moment. */
  reserved: boolean;
  activation: { memberId: number; token: string; configIndex: number } | undefined;
  /** `reason` is `expired`, `refused`, `left` or `duplicate`. */
  removal: { reason: string; text: string } | undefined;
  /** The standby must report again, with the proof for this challenge. */
  challenge?: Uint8Array | undefined;
  /** Why the standby is not activated until it is approved. */
  untrusted?: string | undefined;
  /** Why the standby could not vote; empty if it could, absent if that is unknown. */
  unfit?: string | undefined;
}
