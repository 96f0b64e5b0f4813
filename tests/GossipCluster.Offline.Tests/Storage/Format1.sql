-- A file of release 0.5, with every kind of step and every state of a change.
-- A checksum is the first 8 bytes of the SHA-256 of the JSON. For a document, its key and its tag in hexadecimal come first.
PRAGMA application_id = 1195593542;
PRAGMA user_version = 1;
CREATE TABLE device (name TEXT NOT NULL, removed_start INTEGER NOT NULL);
CREATE TABLE buckets (bucket TEXT NOT NULL PRIMARY KEY, json TEXT NOT NULL, checksum INTEGER NOT NULL);
CREATE TABLE changes (
  bucket TEXT NOT NULL, id INTEGER NOT NULL, json TEXT NOT NULL, checksum INTEGER NOT NULL, PRIMARY KEY (bucket, id));
CREATE TABLE documents (
  bucket TEXT NOT NULL, key TEXT NOT NULL, tag INTEGER NOT NULL, json TEXT, checksum INTEGER NOT NULL, PRIMARY KEY (bucket, key));

INSERT INTO device VALUES ('till-0123456789ab', 0);
INSERT INTO buckets VALUES ('shop',
  '{"mark":18446744073709551615,"revision":3,"epoch":2,"start":3,"last_sync":"2027-01-01T00:00:00+00:00"}',
  5646340514577189964);
INSERT INTO documents VALUES ('shop', 'totals', -2, '{"count":1}', 6338418159098901046);
INSERT INTO documents VALUES ('shop', 'large', 5, NULL, 7922425678816456368);
INSERT INTO changes VALUES ('shop', 1,
  '{"id":1,"run":9,"start":3,"number":1,"made_at":"2027-01-01T00:00:00+00:00",' ||
  '"steps":[{"key":"order","kind":"Create","json":"{}"}],' ||
  '"follows":[],"state":"Refused","refusal":{"error":"forbidden","message":"No."}}',
  1984044093317247256);
INSERT INTO changes VALUES ('shop', 2,
  '{"id":2,"run":9,"start":3,"number":2,"made_at":"2027-01-01T00:00:00+00:00",' ||
  '"steps":[{"key":"totals","kind":"Edit","json":"{\"increment\":{\"/count\":5}}"}],' ||
  '"follows":[],"state":"Uncertain","refusal":null}',
  -3142136536076652317);
INSERT INTO changes VALUES ('shop', 3,
  '{"id":3,"run":9,"start":3,"number":3,"made_at":"2027-01-01T00:00:00+00:00",' ||
  '"steps":[{"key":"totals","kind":"Edit","json":"{\"increment\":{\"/count\":10}}"}],' ||
  '"follows":[],"state":"Applied","refusal":null}',
  -6948892665071758892);
INSERT INTO changes VALUES ('shop', 4,
  '{"id":4,"run":9,"start":3,"number":4,"made_at":"2027-01-01T00:00:00+00:00",' ||
  '"steps":[{"key":"cart","kind":"Create","json":"{}"},{"key":"totals","kind":"Edit","json":"{\"increment\":{\"/count\":100}}"}],' ||
  '"follows":[],"state":"Waiting","refusal":null}',
  -4803318286298483972);
INSERT INTO changes VALUES ('shop', 5,
  '{"id":5,"run":9,"start":3,"number":5,"made_at":"2027-01-01T00:00:00+00:00",' ||
  '"steps":[{"key":"cart","kind":"Delete","json":null}],' ||
  '"follows":[4],"state":"Waiting","refusal":null}',
  9184968656279306468);
INSERT INTO changes VALUES ('shop', 6,
  '{"id":6,"run":9,"start":3,"number":6,"made_at":"2027-01-01T00:00:00+00:00",' ||
  '"steps":[{"key":"order","kind":"Put","json":"{}"}],' ||
  '"follows":[1],"state":"Waiting","refusal":{"error":"follows-refused","message":"No."}}',
  6090442093826180864);
