"""celery_jobs.py produce|work PORT DATABASE ARGUMENT: see run.py."""
import sys
import time

from celery import Celery

mode, port, database, argument = sys.argv[1:]
app = Celery("jobs", broker=f"redis://127.0.0.1:{port}/{database}")
app.conf.update(task_acks_late=True, task_ignore_result=True, broker_transport_options={"visibility_timeout": 10})


@app.task(name="note")
def note(number):
    time.sleep(0.01)
    with open(argument, "a") as file:
        file.write(f"{number}\n")


def add(number):
    while True:
        try:
            return note.delay(number)
        except Exception as error:
            print(error, file=sys.stderr)
            time.sleep(0.2)


if mode == "work":
    app.worker_main(["worker", "--pool=threads", "--concurrency=8", "--without-mingle", "--without-gossip", "--loglevel=WARNING"])
else:
    for number in range(int(argument)):
        add(number)
