import { getEventListeners } from 'node:events';
import { describe, expect, it } from 'vitest';
import { linkSignals, onAbort, unlessAborted } from '../src/index.js';

const listeners = (signal: AbortSignal): number => getEventListeners(signal, 'abort').length;

describe('onAbort', () => {
  it('has one listener for any number of callbacks, and none after the last: a combined signal can be collected', () => {
    const signal = AbortSignal.any([new AbortController().signal]);
    const unlisten = [1, 2, 3].map(() => onAbort(signal, () => {}));
    expect(listeners(signal)).toBe(1);
    unlisten[0]?.();
    unlisten[1]?.();
    expect(listeners(signal)).toBe(1);
    unlisten[2]?.();
    expect(listeners(signal)).toBe(0);
  });

  it('calls a callback that was added after all others were removed, and not the removed ones', () => {
    const abort = new AbortController();
    const heard: string[] = [];
    const leave = onAbort(abort.signal, () => heard.push('left'));
    leave();
    onAbort(abort.signal, () => heard.push('stayed'));
    leave();
    abort.abort();
    expect(heard).toEqual(['stayed']);
  });
});

describe('unlessAborted', () => {
  it('settles like the work, and leaves no listener', async () => {
    const { signal } = new AbortController();
    await expect(unlessAborted(Promise.resolve(7), signal)).resolves.toBe(7);
    await expect(unlessAborted(Promise.reject(new Error('broken')), signal)).rejects.toThrow('broken');
    expect(listeners(signal)).toBe(0);
  });

  it('settles with the fallback instead, if there is one', async () => {
    expect(await unlessAborted(Promise.withResolvers().promise, AbortSignal.abort(), () => null)).toBeNull();
  });

  it('rejects with the reason of a signal that is aborted before or during the work', async () => {
    const stop = new AbortController();
    const during = unlessAborted(Promise.withResolvers().promise, stop.signal);
    stop.abort('enough');
    await expect(during).rejects.toBe('enough');
    await expect(unlessAborted(Promise.resolve(7), stop.signal)).rejects.toBe('enough');
  });
});

describe('linkSignals', () => {
  it('is aborted with the reason of any source, and removes its listeners when unlinked', () => {
    const sources = [new AbortController(), new AbortController()] as const;
    const linked = linkSignals(sources[0].signal, undefined, sources[1].signal);
    sources[1].abort('enough');
    expect(linked.signal.reason).toBe('enough');
    linked.unlink();
    expect(listeners(sources[0].signal)).toBe(0);
  });
});
