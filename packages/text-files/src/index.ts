export { decodeLines, decodeText } from './decode-text.js';
export { type KeyPair, readCertificates, readKeyPair, readPrivateKeys } from './pem-files.js';
export { readSecretFile } from './read-secret-file.js';
export { readSmallTextFile, readTextFile } from './read-text-file.js';
export { TextFileError, type TextFileErrorCode } from './text-file-error.js';
