"""The echo lab's solution."""

from node import Node


class Echo(Node):
    def on_echo(self, request):
        self.reply(request, {"type": "echo_ok", "echo": request.body["echo"]})


if __name__ == "__main__":
    Echo().run()
