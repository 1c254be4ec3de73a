// The public interface of each package as a text in the repository, so that reviews show every change of it. API
// Extractor writes it from the published declarations. A package has one report for each public entry.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Extractor, ExtractorConfig, ExtractorLogLevel } from '@microsoft/api-extractor';
import { onlyExportsAndBases } from './base-types.js';

/**
 * Some public types are declared in `cluster/internal`, which has no report. The other two packages use them, and API
 * Extractor fails if it reaches one type both through an inlined package and through an imported one.
 */
const INLINED_PACKAGES = ['@understudy/cluster', '@understudy/state-machine', '@understudy/data-dir'];

export interface ApiEntry {
  /** `@understudy/store/testing`. */
  readonly name: string;
  readonly packageFolder: string;
  /** Absolute; the file exists after the package is built. */
  readonly declarations: string;
  /** In the package's folder `api`. */
  readonly reportFile: string;
}

/** A file, or conditions that lead to files. */
type ExportTarget = string | { readonly [condition: string]: ExportTarget };

/**
 * The public entries of a package: each path of its `exports` that leads to code, except the internal ones.
 * @throws Error if such a path has no types
 */
export function apiEntries(packageFolder: string): ApiEntry[] {
  const manifest = JSON.parse(readFileSync(join(packageFolder, 'package.json'), 'utf8')) as {
    name: string;
    exports?: Readonly<Record<string, ExportTarget>>;
  };
  return Object.entries(manifest.exports ?? {}).flatMap(([path, target]) => {
    if (path.startsWith('./internal') || (typeof target === 'string' && !/\.[cm]?js$/.test(target))) return [];
    const types = typesOf(target);
    if (types === undefined)
      throw new Error(`the entry ${path} of ${manifest.name} has no types, so it cannot be checked`);
    const entry = path === '.' ? 'index' : path.slice(2).replaceAll('/', '-');
    return [
      {
        name: `${manifest.name}${path.slice(1)}`,
        packageFolder,
        declarations: join(packageFolder, types),
        reportFile: `${entry}.api.md`,
      },
    ];
  });
}

function typesOf(target: ExportTarget): string | undefined {
  if (typeof target === 'string') return /\.d\.[cm]?ts$/.test(target) ? target : undefined;
  return Object.values(target).flatMap((each) => typesOf(each) ?? [])[0];
}

/**
 * Compares the stored report of an entry with the present interface, or replaces it with `write`. Empty if they are
 * equal.
 */
export function checkApi({ name, packageFolder, declarations, reportFile }: ApiEntry, write: boolean): string[] {
  if (!existsSync(declarations)) return [`${name} has no declarations: run "npm run build"`];
  const reportFolder = join(packageFolder, 'node_modules', '.cache', 'api');
  mkdirSync(reportFolder, { recursive: true });
  const complaints: string[] = [];
  const ignored = { logLevel: ExtractorLogLevel.None };
  const { succeeded } = Extractor.invoke(
    ExtractorConfig.prepare({
      configObjectFullPath: undefined,
      packageJsonFullPath: join(packageFolder, 'package.json'),
      configObject: {
        projectFolder: packageFolder,
        newlineKind: 'lf',
        mainEntryPointFilePath: declarations,
        bundledPackages: INLINED_PACKAGES,
        compiler: {
          overrideTsconfig: {
            compilerOptions: {
              module: 'nodenext',
              target: 'es2025',
              strict: true,
              skipLibCheck: true,
              types: ['node'],
            },
            files: [declarations],
          },
        },
        apiReport: {
          enabled: true,
          reportFileName: reportFile,
          reportFolder,
          reportTempFolder: reportFolder,
          includeForgottenExports: true,
        },
        docModel: { enabled: false },
        dtsRollup: { enabled: false },
        tsdocMetadata: { enabled: false },
        messages: {
          compilerMessageReporting: { default: { logLevel: ExtractorLogLevel.Error } },
          extractorMessageReporting: { default: ignored },
          tsdocMessageReporting: { default: ignored },
        },
      },
    }),
    {
      localBuild: true,
      messageCallback: (message) => {
        message.handled = true;
        if (message.logLevel === ExtractorLogLevel.Error) complaints.push(`${name}: ${message.text}`);
      },
    },
  );
  if (complaints.length > 0) return complaints;
  if (!succeeded) return [`the public interface of ${name} cannot be read`];
  const report = onlyExportsAndBases(readFileSync(join(reportFolder, reportFile), 'utf8'));
  const stored = join(packageFolder, 'api', reportFile);
  if (existsSync(stored) && readFileSync(stored, 'utf8') === report) return [];
  if (!write) return [`the public interface of ${name} has changed: run "npm run api", and look at the difference`];
  mkdirSync(dirname(stored), { recursive: true });
  writeFileSync(stored, report);
  return [];
}
