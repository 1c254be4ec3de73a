import { expect, it, vi } from 'vitest';
import type { Http2Output } from '../src/http2/http2-output.js';
import type { Http2Stream } from '../src/http2/http2-stream.js';
import { ReceiveWindows } from '../src/http2/receive-windows.js';

const MIB = 1024 * 1024;

it.each(['closed', 'resumed'] as const)(
  'a connection that paused streams have stalled goes on when one is %s',
  (event) => {
    const windowUpdate = vi.fn();
    const initial = { streamWindowBytes: MIB, connectionWindowBytes: MIB };
    const windows = new ReceiveWindows('server', { windowUpdate } as unknown as Http2Output, initial);
    const stream = { readingPaused: true, heldBytes: 0 } as Http2Stream;
    windows.grantConnection();
    windows.delivered(stream, 33 * MIB);
    windowUpdate.mockClear();
    windows.received(MIB);
    expect(windowUpdate).not.toHaveBeenCalled();
    windows[event](stream);
    expect(windowUpdate).toHaveBeenCalledExactlyOnceWith(0, MIB);
  },
);
