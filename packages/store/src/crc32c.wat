;; The inner loops of wasm-crc32c.ts, which explains the method. After a change, run `npm run generate`.
(module
  ;; One page of 64 KiB. It never grows, so views of it stay valid.
  (memory (export "memory") 1 1)

  ;; Like `overBytes` of crc32c.ts, whose eight tables of 1,024 bytes are at the beginning of the memory.
  (func (export "overBytes") (param $crc i32) (param $at i32) (param $end i32) (result i32)
    (loop $eightBytes
      (if (i32.le_u (i32.add (local.get $at) (i32.const 8)) (local.get $end)) (then
        (local.set $crc (i32.xor (local.get $crc) (i32.load align=1 (local.get $at))))
        (i32.load offset=3072 (i32.shl (i32.load8_u offset=4 (local.get $at)) (i32.const 2)))
        (i32.xor (i32.load offset=2048 (i32.shl (i32.load8_u offset=5 (local.get $at)) (i32.const 2))))
        (i32.xor (i32.load offset=1024 (i32.shl (i32.load8_u offset=6 (local.get $at)) (i32.const 2))))
        (i32.xor (i32.load offset=0 (i32.shl (i32.load8_u offset=7 (local.get $at)) (i32.const 2))))
        (i32.xor (i32.load offset=7168 (i32.and (i32.shl (local.get $crc) (i32.const 2)) (i32.const 1020))))
        (i32.xor (i32.load offset=6144 (i32.and (i32.shr_u (local.get $crc) (i32.const 6)) (i32.const 1020))))
        (i32.xor (i32.load offset=5120 (i32.and (i32.shr_u (local.get $crc) (i32.const 14)) (i32.const 1020))))
        (i32.xor (i32.load offset=4096 (i32.and (i32.shr_u (local.get $crc) (i32.const 22)) (i32.const 1020))))
        (local.set $crc)
        (local.set $at (i32.add (local.get $at) (i32.const 8)))
        (br $eightBytes))))
    (loop $oneByte
      (if (i32.lt_u (local.get $at) (local.get $end)) (then
        (i32.xor (local.get $crc) (i32.load8_u (local.get $at)))
        (i32.load (i32.shl (i32.and (i32.const 255)) (i32.const 2)))
        (local.set $crc (i32.xor (i32.shr_u (local.get $crc) (i32.const 8))))
        (local.set $at (i32.add (local.get $at) (i32.const 1)))
        (br $oneByte))))
    (local.get $crc))

  ;; Leaves zeros behind. JavaScript's own calls for this take several times as long.
  (func (export "move") (param $from i32) (param $target i32) (param $length i32)
    (memory.copy (local.get $target) (local.get $from) (local.get $length))
    (memory.fill (local.get $from) (i32.const 0) (local.get $length)))

  ;; XORs five bytes into each byte from $target to $end, 16 bytes at a time and at least once. Their offsets from $from
  ;; are the exponents of the lower terms of x^209 + x^144 + x^54 + x^39 + x^14 + 1.
  (func (export "addEarlier") (param $from i32) (param $target i32) (param $end i32)
    (loop $next
      (local.get $target) ;; the address for the store below
      (v128.load align=1 (local.get $target))
      (v128.xor (v128.load offset=144 align=1 (local.get $from)))
      (v128.xor (v128.load offset=54 align=1 (local.get $from)))
      (v128.xor (v128.load offset=39 align=1 (local.get $from)))
      (v128.xor (v128.load offset=14 align=1 (local.get $from)))
      (v128.xor (v128.load offset=0 align=1 (local.get $from)))
      (v128.store align=1)

      (local.set $from (i32.add (local.get $from) (i32.const 16)))
      (local.set $target (i32.add (local.get $target) (i32.const 16)))
      (br_if $next (i32.lt_u (local.get $target) (local.get $end))))))
