"""Usage: calls.py COUNT TARGET...

Calls each target, and prints the error of the first call that fails.
"""

import sys

import grpc


def call(channel: grpc.Channel, target: str, count: int) -> str:
    request = b"\n" + bytes([len(target)]) + target.encode()  # a HealthCheckRequest whose service is the target
    check = channel.unary_unary("/grpc.health.v1.Health/Check")
    try:
        for _ in range(count):
            check(request, timeout=90)
    except grpc.RpcError as error:
        return " ".join(str(error).split())
    return "ok"


def main(count: int, targets: list[str]) -> None:
    for target in targets:
        with grpc.insecure_channel(f"xds:///{target}") as channel:
            print("result", target, call(channel, target, count), flush=True)
    print("finished", flush=True)


if __name__ == "__main__":
    main(int(sys.argv[1]), sys.argv[2:])
