import { createSecureContext } from 'node:tls';
import { decodeText, readKeyPair } from '@understudy/text-files';

// Saved by an editor on Windows: UTF-16, with a byte-order mark.
console.log(decodeText(Buffer.from('\ufeffGrün', 'utf16le'))); // Grün

// Throws if no key of the one file belongs to a certificate of the other.
const [certFile, keyFile] = process.argv.slice(2);
if (certFile && keyFile) createSecureContext(readKeyPair(certFile, keyFile));
