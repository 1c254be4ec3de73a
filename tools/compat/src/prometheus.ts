/** A real Prometheus on loopback, which scrapes one job and evaluates one file of rules. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { freePorts, ServerProcess } from '@understudy/testbed';

export interface PrometheusOptions {
  /** For its configuration and its data. */
  readonly directory: string;
  readonly job: string;
  /** Each as `host:port`. */
  readonly targets: readonly string[];
  /** The text of a file of rules. */
  readonly rules: string;
}

export interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

const INTERVAL = '500ms';

export class Prometheus {
  readonly #process: ServerProcess;
  readonly #url: string;

  static async start({ directory, job, targets, rules }: PrometheusOptions): Promise<Prometheus> {
    const config = {
      global: { scrape_interval: INTERVAL, evaluation_interval: INTERVAL },
      rule_files: ['rules.yml'],
      scrape_configs: [{ job_name: job, static_configs: [{ targets }] }],
    };
    await writeFile(join(directory, 'rules.yml'), rules);
    await writeFile(join(directory, 'prometheus.yml'), JSON.stringify(config));
    const [port] = await freePorts(1);
    const server = new ServerProcess('prometheus', [
      `--config.file=${join(directory, 'prometheus.yml')}`,
      `--storage.tsdb.path=${join(directory, 'series')}`,
      `--web.listen-address=127.0.0.1:${port}`,
    ]);
    server.start();
    await server.answers(`http://127.0.0.1:${port}/-/ready`).catch(async (error: unknown) => {
      await server.stop();
      throw error;
    });
    return new Prometheus(server, `http://127.0.0.1:${port}`);
  }

  private constructor(server: ServerProcess, url: string) {
    this.#process = server;
    this.#url = url;
  }

  /** The samples of this moment that are numbers: a quantile of no observations is not. Throws if the query is wrong. */
  async query(query: string): Promise<Sample[]> {
    const response = await fetch(`${this.#url}/api/v1/query?${new URLSearchParams({ query })}`);
    if (!response.ok) throw new Error(`${query}: ${await response.text()}`);
    const { data } = (await response.json()) as {
      data: { result: { metric: Sample['labels']; value: [number, string] }[] };
    };
    return data.result
      .map(({ metric, value }) => ({ labels: metric, value: Number(value[1]) }))
      .filter(({ value }) => Number.isFinite(value));
  }

  stop(): Promise<void> {
    return this.#process.stop();
  }
}
