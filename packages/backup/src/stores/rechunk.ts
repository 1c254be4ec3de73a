/** The same bytes in chunks of `size`. The last chunk is shorter, and may be empty. */
export async function* rechunk(chunks: AsyncIterable<Uint8Array>, size: number): AsyncGenerator<Buffer> {
  let held: Uint8Array[] = [];
  let room = size;
  for await (let chunk of chunks) {
    while (chunk.length >= room) {
      yield Buffer.concat([...held, chunk.subarray(0, room)]);
      chunk = chunk.subarray(room);
      held = [];
      room = size;
    }
    held.push(chunk);
    room -= chunk.length;
  }
  yield Buffer.concat(held);
}
