/** The keys and values of all loads. */
import { randomBytes } from 'node:crypto';

const DIGITS = 12;

/** Distinct, of one length, in the order of their numbers. */
export const keyOf = (number: number): string => `bench/${String(number).padStart(DIGITS, '0')}`;

/** Each put gets a new one, so that no two values are the same and none compresses. */
export const randomValue = (bytes: number): Uint8Array => randomBytes(bytes);
