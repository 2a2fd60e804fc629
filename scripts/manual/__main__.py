"""usage: python3 -m manual PROGRAM_DIRECTORY"""
import pathlib
import sys

from . import alerts, checks, commands, metrics, troubleshooting
from .pages import ROOT, GenerationError, regenerated
from .site import build_site


def main(arguments: list[str]) -> int:
    if len(arguments) != 1:
        print(__doc__, file=sys.stderr)
        return 2
    try:
        bodies = {commands.PAGE: commands.render(commands.read_commands(pathlib.Path(arguments[0]).resolve())),
                  metrics.PAGE: metrics.render(metrics.read_metrics()),
                  checks.PAGE: checks.render(),
                  troubleshooting.PAGE: troubleshooting.render()}
        texts = {page: regenerated(page, body) for page, body in bodies.items()} | {alerts.RULES: alerts.render()}
        for page, text in texts.items():
            if text != page.read_text(encoding="utf-8"):
                page.write_text(text, encoding="utf-8")
                print(f"updated {page.relative_to(ROOT)}", flush=True)
        build_site(ROOT / "build/site")
    except GenerationError as error:
        print(f"scripts/docs: {error}", file=sys.stderr)
        return 1
    print("built build/site/index.html")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
