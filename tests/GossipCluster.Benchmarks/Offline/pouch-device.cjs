// PouchDB with its default settings. Each line of the input is a call as a JSON array, and gets one line of JSON as its answer.
const readline = require('node:readline');
const PouchDB = require('pouchdb');

const local = new PouchDB(process.argv[2]);
const remote = new PouchDB(process.argv[3]);

async function edit(key, changesOf) {
    const document = await local.get(key);
    return local.put({ ...document, ...changesOf(document) });
}

const calls = {
    sync: () => local.sync(remote),
    create: (key, document) => local.put({ _id: key, ...document }),
    set: (key, member, text) => edit(key, () => ({ [member]: text })),
    increment: key => edit(key, document => ({ count: document.count + 1 })),
    delete: async key => local.remove(await local.get(key)),

    async readAll() {
        const { rows } = await local.allDocs({ include_docs: true });
        return Object.fromEntries(rows.map(({ doc: { _id, _rev, ...members } }) => [_id, members]));
    },

    async countConflicts(key) {
        const { rows } = await local.allDocs({ key, include_docs: true, conflicts: true });
        return rows[0]?.doc._conflicts?.length ?? 0;
    },
};

async function serve() {
    for await (const line of readline.createInterface({ input: process.stdin })) {
        const [name, ...values] = JSON.parse(line);
        console.log(JSON.stringify(await calls[name](...values)));
    }
}

serve();
