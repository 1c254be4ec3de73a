export { codeCacheFolder, loadWithCodeCache } from './code-cache.js';
