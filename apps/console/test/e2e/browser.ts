/** Debian's Chromium for the tests of the console. It resolves no name but `localhost`, and calls no service of its own. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import axe from 'axe-core';
import { type BrowserContextOptions, type Browser as Chromium, chromium, type Page } from 'playwright-core';
import { expect } from 'vitest';

const QUIET = [
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-domain-reliability',
  '--disable-sync',
  '--no-pings',
  '--no-proxy-server',
  '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE 127.*.*.*',
];

const WIDE = { width: 1280, height: 860 };
const NARROW = { width: 360, height: 740 };
const PATIENCE_MS = 60_000;

export class Browser {
  readonly #chromium: Chromium;
  /** What no page may cause: script errors, violations of the content policy, alerts. */
  readonly faults: string[] = [];

  static async start(): Promise<Browser> {
    const executablePath = execFileSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim();
    return new Browser(await chromium.launch({ executablePath, args: QUIET }));
  }

  private constructor(launched: Chromium) {
    this.#chromium = launched;
  }

  /** Each page has a profile of its own. */
  async open(url: string, options: BrowserContextOptions = {}): Promise<Page> {
    const page = await this.#chromium.newPage({ viewport: WIDE, ...options });
    page.setDefaultTimeout(PATIENCE_MS);
    page.on('pageerror', (error) => this.faults.push(error.stack ?? error.message));
    page.on('console', (message) => {
      if (/Content Security Policy|Trusted ?(Type|HTML|Script)/.test(message.text())) this.faults.push(message.text());
    });
    page.on('dialog', (dialog) => {
      this.faults.push(`a script has opened a dialog: ${dialog.message()}`);
      void dialog.dismiss();
    });
    await page.goto(url);
    return page;
  }

  /** Fails if a page has had a fault. */
  async stop(): Promise<void> {
    await this.#chromium.close();
    expect(this.faults).toEqual([]);
  }
}

export async function logIn(page: Page, user: string, password: string): Promise<void> {
  await page.getByLabel('User').fill(user);
  await page.getByLabel('Password').fill(password);
  await page.keyboard.press('Enter');
  await page.getByRole('navigation', { name: 'Views' }).waitFor();
}

/**
 * Checks what is shown, in both themes and at both widths: axe finds nothing, and the page does not scroll sideways. If
 * CONSOLE_SHOTS names a folder, it gets a picture of each.
 */
export async function inspect(page: Page, name: string): Promise<void> {
  const folder = process.env['CONSOLE_SHOTS'];
  const findings: string[] = [];
  for (const viewport of [NARROW, WIDE]) {
    await page.setViewportSize(viewport);
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
      const variant = `${name}-${colorScheme}-${viewport.width}`;
      const fullPage = (await page.locator('dialog').count()) === 0;
      if (folder !== undefined)
        await page.screenshot({ path: join(folder, `${variant}.png`), fullPage, caret: 'initial' });
      findings.push(...(await findingsOf(page)).map((finding) => `${variant}: ${finding}`));
    }
  }
  await page.emulateMedia({ reducedMotion: null });
  expect(findings).toEqual([]);
}

/** What axe finds in the page as it is now, and whether it scrolls sideways. */
export async function findingsOf(page: Page): Promise<string[]> {
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(axe.source);
  return page.evaluate(async () => {
    // Its preload would fetch the style sheet, and only failures need their elements described.
    const options: axe.RunOptions = { preload: false, resultTypes: ['violations'] };
    const { violations } = await (window as unknown as { axe: typeof axe }).axe.run(options);
    const { scrollWidth, clientWidth } = document.documentElement;
    return [
      ...violations.flatMap(({ id, nodes }) =>
        nodes.map(({ html, failureSummary }) => `${id} ${html} ${failureSummary}`),
      ),
      ...(scrollWidth > clientWidth ? [`the page is ${scrollWidth} px wide`] : []),
    ];
  });
}
