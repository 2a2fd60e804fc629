"""Option parsing and result reporting shared by the scenarios."""
import json
import os
import subprocess
import sys

from .cluster import program
from .http_json import HttpError
from .processes import ProcessError


def declare_history_complete(cluster_folder, interchange=None):
    """New protectors refuse past epochs, which the benchmarks use to avoid waiting for slots. The folder is from `holdfast cluster
    create --operator admin`. A signer needs its keys imported too, from the file `interchange`."""
    operator = ["--cluster", os.path.join(cluster_folder, "admin", "cluster.toml"), "--wait", "60s"]
    for words in (["wait"], *([["import", interchange]] if interchange else []), ["complete", "--all", "--nothing-missing"]):
        subprocess.run([program("holdfast"), "protection", *words, *operator], capture_output=True, check=True)


def conclude(name, work, again=""):
    """Runs work(), prints its results as one JSON line, and returns the exit code of `scripts/prove NAME`. The result "holds"
    says whether it passed; if not, `again` is printed as a hint for reproducing it. An aborted run prints its error instead."""
    try:
        figures = work()
    except (ProcessError, HttpError) as error:
        print(f"scripts/prove {name}: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    print(json.dumps(figures))
    if again and not figures["holds"]:
        print(again, file=sys.stderr)
    return 0 if figures["holds"] else 1
