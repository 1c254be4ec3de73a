import { createReadStream } from 'node:fs';
import { restoreSnapshot } from '@understudy/data-dir';

// Makes the data directory of the only member of a new cluster from a snapshot file.
const [file = 'backup.db', dataDir = 'a.understudy'] = process.argv.slice(2);
const restored = await restoreSnapshot(createReadStream(file), {
  name: 'a',
  dataDir,
  initialCluster: 'a=http://127.0.0.1:2380',
  initialAdvertisePeerUrls: 'http://127.0.0.1:2380',
  initialClusterToken: undefined,
  checkHash: true,
});
console.log(`revision ${restored.revision}, keys: ${restored.snapshot.keys}`);
