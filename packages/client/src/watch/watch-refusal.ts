// Parses why a server ended a watch. The reason is a text: `rpc error: code = PermissionDenied desc = etcdserver:
// permission denied`.
import { etcdErrorName, etcdErrors, type RpcStatus, StatusCode } from '@understudy/protocol';

/** The status with which the server would have refused a call. */
export function statusOfRefusal(cancelReason: string): RpcStatus {
  const [, word = '', text = cancelReason] = /^rpc error: code = (\w+) desc = (.*)$/s.exec(cancelReason) ?? [];
  const name = etcdErrorName(text);
  if (name !== undefined) return etcdErrors[name];
  const codeName = word.replace(/(?<=[a-z])[A-Z]/g, (letter) => `_${letter}`).toUpperCase();
  const code = Object.hasOwn(StatusCode, codeName)
    ? StatusCode[codeName as keyof typeof StatusCode]
    : etcdErrors.watchCanceled.code;
  return { ...etcdErrors.watchCanceled, code, text: text || 'watch canceled' };
}
