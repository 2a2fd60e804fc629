"""One keep-alive HTTP connection to a protector. Whoever uses it wants to know whether an answer came whole, and nothing else."""
import http.client


class Broken(Exception):
    """The connection ended, or was never made: what became of the request is unknown."""


class Refused(Exception):
    """The protector answered with an error: nothing has been recorded."""

    def __init__(self, status, text):
        super().__init__(f"status {status}: {text}")
        self.status = status


class Connection(http.client.HTTPConnection):
    def __init__(self, port, timeout=20.0):
        super().__init__("127.0.0.1", port, timeout)
        try:
            self.connect()
        except OSError as error:
            raise Broken(str(error)) from None

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def call(self, method, path, body=None, headers=()):
        """The body of a 200 answer."""
        try:
            self.request(method, path, body, dict(headers))
            response = self.getresponse()
            body = response.read()
        except (OSError, http.client.HTTPException) as error:
            raise Broken(str(error)) from None
        if response.status != 200:
            raise Refused(response.status, body.decode(errors="replace"))
        return body

    def post(self, path, body, content_type, seen=None):
        return self.call("POST", path, body, {"content-type": content_type} | ({"holdfast-seen": f"{seen[0]}.{seen[1]}"} if seen else {}))
