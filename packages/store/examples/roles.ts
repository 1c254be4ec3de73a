import { promisify } from 'node:util';
import { crc32c, makeScratchDirectory, openLevelStore } from '@understudy/store';

const { path } = await makeScratchDirectory('roles');
const store = await openLevelStore(path);
const value = Buffer.from('warden');
await promisify(store.batch).call(store, [{ type: 'put', key: Buffer.from('role/7'), value }], { sync: true });

const cursor = store.cursor({ gte: Buffer.from('role/'), lt: Buffer.from('role0') });
for (const record of await promisify(cursor.next).call(cursor, 100)) {
  const state = crc32c(record.value) === crc32c(value) ? 'intact' : 'damaged';
  console.log(`${Buffer.from(record.key)} is ${state}`); // role/7 is intact
}
cursor.close();
await promisify(store.close).call(store);
