/** What connections and requests count in the memory budget. */

export const CONNECTION_BYTES = 6 * 1024;
/** What a connection with TLS takes outside the heap. */
export const TLS_BYTES = 72 * 1024;
/** A call or a stream without its messages. */
export const CALL_BYTES = 2 * 1024;
/** A call that holds no more than this may use the reserve. */
export const SMALL_BYTES = 32 * 1024;
/** A request is in memory as it was received, as an entry of the log, and in the write to the disk. */
export const PROTOBUF_FACTOR = 3;
/** JSON is also held as text, and its values are decoded into copies. */
export const JSON_FACTOR = 4;
/** `CALL_BYTES` includes a message of this length, so the budget never refuses a lease renewal on an open stream. */
export const TINY_MESSAGE_BYTES = 256;
/** A counted byte takes up to so many, with its copies and its garbage. */
export const REAL_FACTOR = 2;
/** What Node buffers for one direction of forwarded HTTP/1.1 or WebSocket while the receiver takes no more. */
export const PIPE_BYTES = 192 * 1024;
/** The decoded objects for one element of a list, such as an operation of a transaction, and for its result. */
export const ELEMENT_BYTES = 500;
