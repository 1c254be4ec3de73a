/** The keys and values of all loads. */
import { randomBytes } from 'node:crypto';

const DIGITS = 12;

/** Distinct, of one length, in the order of their numbers. */
export const keyOf = (number: number): string => `bench/${String(number).padStart(DIGITS, '0')}`;

/** A load puts one value again and again. It is random, so that only its repetition can be compressed. */
export const randomValue = (bytes: number): Uint8Array => randomBytes(bytes);
