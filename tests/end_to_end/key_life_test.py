"""A key has one life cycle, whatever its source and whichever instance is on duty."""
from key_source_case import (
    ImportedKeystore,
    ImportedRemoteKey,
    InFolder,
    InListFile,
    KeyLifeTest,
)

SOURCES = {
    "Folder": InFolder,
    "ApiKeystore": ImportedKeystore,
    "SignersList": KeyLifeTest,
    "ListFile": InListFile,
    "ApiRemoteKey": ImportedRemoteKey,
}
globals().update(
    (name, type(name, (base,), {"at": at, "test_life": KeyLifeTest.life, "__module__": __name__}))
    for source, base in SOURCES.items()
    for at in ("primary", "secondary")
    for name in [f"{source}At{at.title()}"]
)
