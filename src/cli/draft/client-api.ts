/**
 * Decides from a program's sources whether an adapter could read its data without a client program.
 */

import { basename } from 'node:path';
import type { Project } from './inspect.ts';
import { codeOf } from './node-server.ts';
import { sourceText, type Tree } from './toolchain.ts';

const httpServer =
  /\bhttp\.(?:Handle|Listen|Serve|NewServeMux|createServer|ResponseWriter)|HTTPRequestHandler|\b(?:axum|actix_web|rocket|warp|hyper|poem|tide|tiny_http|rouille|salvo|flask|fastapi|starlette|aiohttp|tornado|sanic|bottle|quart|django|express|fastify|koa|hono|gin|echo|fiber|chi|mux|httprouter)\b|["'](?:node:)?http["']/i;

/** Such as "/kv", "/get_key" or "GET /v1/{key}", but not "/get_status". */
const dataRoute =
  /["'`](?:GET )?r?(?:\/[\w-]+)*\/(?:(?:kv\w*|keys?|store|data|db|values?|items?|records?|query|(?:get|read)(?:[_-]?(?:key|value|data))?)(?=["'`/?])|[:{<*]+(?:\w+:)?key)/i;

/** For a handler that takes the key from the path or the query itself. */
const dispatchesGet = /do_GET|MethodGet|Method::GET|["']GET["']/;

const redisServer = /\bredcon\b|redis[_-]protocol|\$-1\\r\\n/;

/** A method that reads by its name, or a request that has a key. */
const readingMethod =
  /\brpc\s+(?:(?:Client|KV|Kv)?(?:get|read|query|range|lookup)(?:_?(?:key|value|val|data|kv))?)\s*\(|\b(?:string|bytes)\s+key\s*=[^}]*\}.*\bmessage\s+\w*(?:Res|Reply)\w*\s*\{[^}]*\bval(?:ue)?\s*=/is;

/** `files`: the sources in the program's language. */
export function hasClientApi(project: Project, tree: Tree, files: readonly string[]): boolean {
  if (project.grpc || project.server.protocol) return true;
  if (project.protos?.some((file) => readingMethod.test(sourceText(tree, file)))) return true;
  return files
    .filter((file) => !/^client\.|ctl\b|_test\.|\.test\./i.test(basename(file)))
    .map((file) => codeOf(tree, file))
    .some(
      (code) =>
        redisServer.test(code) ||
        (httpServer.test(code) &&
          (dataRoute.test(code) || (dispatchesGet.test(code) && /\bkey\b/.test(code)))),
    );
}
