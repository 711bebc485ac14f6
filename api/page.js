// The page to try the API. What it shows comes from /openapi.json and from the node's answers, and is put into the page as text, never as HTML.

const FIRST = ['SetStock', 'Reserve', 'Deduct', 'GetStock'];
const MOST_LINES = 500; // of a stream, kept in the page
const MOST_COLOURED = 100_000; // characters
const MOST_NAMES = 6; // of an enum, shown at once

const $ = (id) => document.getElementById(id);
const method = $('method');
const body = $('body');

const make = (tag, properties, ...children) => {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
};

// ---- words ----

const MARKS = { '`': 'code', '*': 'b' };
const inline = (text) =>
  text.split(/(`[^`]+`|\*\*[^*]+\*\*)/).map((part) => {
    const mark = MARKS[part[0]];
    return mark && part.length > 2 ? make(mark, { textContent: part.replace(/^(`|\*\*)|(`|\*\*)$/g, '') }) : part;
  });

/** The little Markdown that descriptions have: paragraphs, lists, `code` and **bold**. */
function prose(text = '') {
  const out = document.createDocumentFragment();
  let list = null;
  for (const line of text.split('\n')) {
    if (line.startsWith('- ')) {
      list ??= out.appendChild(make('ul'));
      list.append(make('li', {}, ...inline(line.slice(2))));
    } else if (line) {
      list = null;
      out.append(make('p', {}, ...inline(line)));
    }
  }
  return out;
}

const TOKENS = /("(?:\\.|[^"\\])*")(\s*:)?|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null/g;

/** JSON with a colour for keys, text and everything else. */
function coloured(json) {
  const out = document.createDocumentFragment();
  let end = 0;
  for (const token of json.length > MOST_COLOURED ? [] : json.matchAll(TOKENS)) {
    const [all, text, colon] = token;
    const word = text ?? all;
    out.append(json.slice(end, token.index), make('span', { className: colon ? 'key' : text ? 'text' : 'value', textContent: word }));
    end = token.index + word.length;
  }
  out.append(json.slice(end));
  return out;
}

const parsed = (text) => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};
const pretty = (text) => {
  const value = parsed(text);
  return value === undefined ? text : JSON.stringify(value, null, 2);
};

// ---- the description of the API ----

const api = await fetch('/openapi.json')
  .then((response) => (response.ok ? response.json() : Promise.reject(new Error(`/openapi.json: HTTP status ${response.status}`))))
  .catch((error) => {
    $('trouble').querySelector('p').textContent = `${error.message}. Check that the node is running, then reload this page.`;
    $('trouble').hidden = false;
    throw error;
  });

// On a gateway's REST paths, GET and POST can be different methods. The page offers those that take POST.
const posts = Object.entries(api.paths)
  .filter(([, { post }]) => post)
  .map(([path, { get, post }]) => ({ path, post, get: get?.summary === post.summary }));

const successOf = (responses) => responses[200] ?? responses[201];

const methods = new Map(
  posts.map(({ path, get, post }) => [
    post.operationId,
    {
      ...post,
      path,
      name: post.operationId,
      isRead: Boolean(get),
      kind: successOf(post.responses).content['application/x-ndjson'] ? 'stream' : get ? 'read' : '',
    },
  ]),
);

const component = ($ref) =>
  $ref
    .split('/')
    .slice(1)
    .reduce((at, name) => at[name], api);

/** A schema with what it refers to. */
function resolved(schema) {
  if (!schema.$ref) {
    return schema;
  }
  const { $ref, ...own } = schema;
  const target = component($ref);
  return { ...target, ...own, about: target.description, said: own.description, required: [...(target.required ?? []), ...(own.required ?? [])] };
}

const schemaOf = ({ content }) => resolved(Object.values(content)[0].schema);

// ---- ids ----

/** Not crypto.randomUUID, which is missing where the page came over plain http from another machine. */
const newId = () => Array.from(crypto.getRandomValues(new Uint8Array(8)), (byte) => byte.toString(16).padStart(2, '0')).join('');

const exampleOf = (of) => {
  const { example } = of.requestBody.content['application/json'];
  return JSON.stringify(example.requestId ? { ...example, requestId: newId() } : example, null, 2);
};

// ---- fields ----

const typeOf = (schema) => {
  if (schema.type === 'array') {
    return `${typeOf(resolved(schema.items))}[]`;
  }
  if (schema.enum) {
    return 'name';
  }
  return schema.format === 'date-time' ? 'time' : [schema.type].flat().join(' or ');
};

/** A value to begin with. */
function sampleOf(schema) {
  if (schema.type === 'array') {
    return [sampleOf(resolved(schema.items))];
  }
  if (schema.type === 'object') {
    return Object.fromEntries((schema.required ?? []).map((key) => [key, sampleOf(resolved(schema.properties[key]))]));
  }
  const simple = { integer: 1, number: 1, boolean: true, string: '' };
  return schema.enum?.at(1) ?? schema.examples?.[0] ?? simple[schema.type];
}

const folded = (summary, ...inner) => make('details', {}, make('summary', {}, summary), ...inner);

/** The names that an enum has, with what is said of them. */
function namesOf({ enum: names, about = '' }) {
  const others = names.filter((name) => !about.includes(`- \`${name}\``)).join(', ');
  const all = [prose(about), others && make('p', {}, others)];
  return names.length > MOST_NAMES ? [folded('its names', ...all)] : all;
}

/** Each field with its type and words. Of a request also whether it is needed; `add` puts one into it. */
function fieldsOf(schema, isRequest, add) {
  const list = make('dl');
  for (const [key, value] of Object.entries(schema.properties ?? {})) {
    const field = resolved(value);
    const inner = field.type === 'array' ? resolved(field.items) : field;
    const name = add
      ? make('button', { type: 'button', title: 'Add to the request', onclick: () => add(key, field) }, key)
      : make('code', {}, key);
    const head = make('dt', {}, name, make('span', { className: 'type' }, typeOf(field)));
    if (isRequest && schema.required?.includes(key)) {
      head.append(make('span', { className: 'needed' }, 'needed'));
    }
    const about = make('dd', {}, prose(inner.enum && field === inner ? field.said : field.description));
    if (inner.properties) {
      about.append(folded('its fields', fieldsOf(inner, isRequest)));
    } else if (inner.enum) {
      about.append(...namesOf(inner));
    }
    list.append(head, about);
  }
  return list.childElementCount ? list : make('p', {}, 'None.');
}

function addField(key, field) {
  const request = parsed(body.value || '{}');
  if (request === null || typeof request !== 'object') {
    body.focus();
    return;
  }
  request[key] ??= sampleOf(field);
  body.value = JSON.stringify(request, null, 2);
  onBody();
  body.focus();
  const at = body.value.indexOf(`"${key}"`);
  body.setSelectionRange(at, at + key.length + 2);
}

// ---- one method ----

let current = null; // the method that is shown
let call = null; // the one under way: its AbortController
const bodies = new Map(); // method -> what was typed, for who comes back
let usedId = ''; // the requestId that was answered last; after a failure the same request is sent again

function show() {
  call?.abort();
  underWay(null);
  current = methods.get(location.hash.slice(1)) ?? null;
  document.body.classList.toggle('chosen', current !== null);
  $('start').hidden = current !== null;
  method.hidden = current === null;
  for (const link of document.querySelectorAll('nav a')) {
    link.ariaCurrent = link.hash === location.hash ? 'page' : null;
  }
  document.title = current ? `${current.name} - Holdfast API` : 'Holdfast API';
  if (current === null) {
    return;
  }
  method.querySelector('h1').textContent = current.name;
  $('path').textContent = `${current.isRead ? 'GET or POST' : 'POST'} ${current.path}`;
  $('words').replaceChildren(prose(current.description));
  body.value = bodies.get(current) ?? exampleOf(current);
  $('fresh').hidden = !current.requestBody.content['application/json'].example.requestId;
  $('answer').hidden = true;
  $('request').replaceChildren($('request').firstElementChild, fieldsOf(schemaOf(current.requestBody), true, addField));
  $('reply').replaceChildren($('reply').firstElementChild, ...answersOf(current));
  onBody();
  method.scrollTop = 0; // on a narrow screen it is the whole page that scrolls
  scrollTo(0, 0);
  if (!matchMedia('(pointer: coarse)').matches) {
    body.focus({ preventScroll: true }); // on a phone this would open a keyboard over the page
  }
}

function answersOf({ responses: { default: failure, ...responses } }) {
  const rows = Object.entries(responses).flatMap(([status, { description }]) => [
    make('dt', {}, make('code', {}, status)),
    make('dd', {}, prose(description)),
  ]);
  return [
    make('dl', { className: 'statuses' }, ...rows),
    folded('Its fields', fieldsOf(schemaOf(successOf(responses)))),
    folded('Other errors', prose(component(failure.$ref).description)),
  ];
}

const quoted = (text) => `'${text.replaceAll("'", String.raw`'\''`)}'`;

/** The request has changed: is it JSON, and how would curl send it? */
function onBody() {
  bodies.set(current, body.value);
  const value = parsed(body.value);
  let wrong = '';
  try {
    JSON.parse(body.value);
  } catch (error) {
    wrong = `Invalid JSON: ${error.message}`;
  }
  $('wrong').textContent = wrong;
  body.rows = Math.min(Math.max(body.value.split('\n').length, 4), 30);
  const stream = current.kind === 'stream' ? '-N ' : '';
  const data = value === undefined ? `--data-raw ${quoted(body.value)}` : `-d ${quoted(JSON.stringify(value))}`;
  $('curl').textContent = `curl ${stream}-H 'Content-Type: application/json' \\\n  ${data} \\\n  ${location.origin}${current.path}`;
}

/** Another request has another id. Who wants to see what a repetition answers, unticks the box. */
function renewId() {
  if (usedId && $('fresh').querySelector('input').checked && body.value.includes(usedId)) {
    body.value = body.value.replaceAll(usedId, newId());
    onBody();
  }
}

// ---- calling ----

/** Whose answer is waited for; one that is not any more has no say. */
function underWay(begun) {
  call = begun;
  $('send').hidden = begun !== null;
  $('stop').hidden = begun === null;
}

function tell(status, ok) {
  $('status').textContent = status;
  $('answer').className = ok ? 'good' : 'bad';
  $('answer').hidden = false;
}

/** One message a line, as each comes. */
async function follow(response, out) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    const lines = (rest + part.value).split('\n');
    rest = lines.pop();
    out.append(...lines.filter(Boolean).map((line) => make('div', {}, coloured(pretty(line).replace(/\n */g, ' ')))));
    while (out.childElementCount > MOST_LINES) {
      out.firstElementChild.remove();
    }
  }
}

async function send() {
  renewId();
  const request = body.value;
  const out = $('answer').querySelector('pre');
  const begin = performance.now();
  const took = () => `${(performance.now() - begin).toFixed(performance.now() - begin < 10 ? 1 : 0)} ms`;
  const mine = new AbortController();
  underWay(mine);
  out.replaceChildren();
  tell('Sent ...', true);
  try {
    const response = await fetch(current.path, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: request,
      signal: mine.signal,
    });
    if (response.headers.get('Content-Type')?.startsWith('application/x-ndjson')) {
      tell(`${response.status}, streaming`, response.ok);
      await follow(response, out);
      tell(`${response.status}, ended after ${took()}`, response.ok);
    } else {
      const text = await response.text();
      const reply = parsed(text);
      usedId = (!reply?.code && parsed(request)?.requestId) || '';
      tell([response.status, reply?.verdict ?? reply?.code, took()].filter(Boolean).join(' \u00b7 '), response.ok);
      out.replaceChildren(coloured(pretty(text)));
    }
  } catch (error) {
    if (call === mine) {
      tell(
        mine.signal.aborted
          ? `Stopped after ${took()}`
          : `No response: ${error.message}. The request may have been executed. Check that the node is running, then retry with the same requestId.`,
        false,
      );
    }
  }
  if (call === mine) {
    underWay(null);
  }
}

async function copy() {
  const button = $('copy');
  try {
    await navigator.clipboard.writeText($('curl').textContent);
  } catch {
    // There is no clipboard where the page came over plain http from another machine.
    getSelection().selectAllChildren($('curl'));
    document.execCommand('copy');
  }
  button.textContent = 'Copied';
  setTimeout(() => (button.textContent = 'Copy'), 1500);
}

// ---- the list ----

function linkTo({ name, summary, kind }) {
  return make('a', { href: `#${name}`, title: summary }, make('b', {}, name), kind && make('i', {}, kind), make('span', {}, summary));
}

function search() {
  const words = $('search').value.toLowerCase().split(/\s+/);
  for (const link of document.querySelectorAll('nav a')) {
    const { name, description, requestBody } = methods.get(link.hash.slice(1));
    const text = `${name} ${description} ${Object.keys(schemaOf(requestBody).properties)}`.toLowerCase();
    link.hidden = !words.every((word) => text.includes(word));
  }
  for (const group of $('methods').children) {
    group.hidden = !group.querySelector('a:not([hidden])');
  }
  $('none').hidden = Boolean($('methods').querySelector('a:not([hidden])'));
}

function onKey(event) {
  const typing = event.target.matches('input, textarea');
  if (event.key === '/' && !typing) {
    event.preventDefault();
    $('search').select();
  } else if (event.key === 'Enter' && (event.ctrlKey || event.metaKey) && current && !$('send').hidden) {
    method.querySelector('form').requestSubmit();
  } else if (event.target.closest('nav') && ['ArrowDown', 'ArrowUp', 'Enter'].includes(event.key)) {
    const links = [...document.querySelectorAll('nav a:not([hidden])')];
    const at = links.indexOf(event.target);
    if (event.key !== 'Enter') {
      event.preventDefault();
      (links[at + (event.key === 'ArrowDown' ? 1 : -1)] ?? $('search')).focus();
    } else if (at < 0) {
      const begin = `#${$('search').value.trim()}`.toLowerCase();
      (links.find(({ hash }) => hash.toLowerCase().startsWith(begin)) ?? links[0])?.click();
    }
  }
}

$('version').textContent = api.info.version;
$('about').append(prose(api.info.description), ...api.tags.map(({ name, description }) => folded(`More about ${name}`, prose(description))));
$('first').append(...(api.info['x-first-steps'] ?? FIRST).map((name) => make('li', {}, linkTo(methods.get(name)))));
for (const { name } of api.tags) {
  const links = [...methods.values()].filter(({ tags }) => tags.includes(name)).map(linkTo);
  $('methods').append(make('section', {}, make('h2', {}, name), ...links));
}
$('search').addEventListener('input', search);
body.addEventListener('input', onBody);
method.querySelector('form').addEventListener('submit', (event) => {
  event.preventDefault();
  send();
});
$('stop').addEventListener('click', () => call.abort());
$('reset').addEventListener('click', () => {
  body.value = exampleOf(current);
  onBody();
});
$('copy').addEventListener('click', copy);
document.addEventListener('keydown', onKey);
addEventListener('hashchange', show);
show();
