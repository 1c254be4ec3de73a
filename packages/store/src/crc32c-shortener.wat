;; The inner loop of crc32c-shortener.ts, which explains the method. After a change, run `npm run generate`.
(module
  ;; One page of 64 KiB. It never grows, so views of it stay valid.
  (memory (export "memory") 1 1)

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
