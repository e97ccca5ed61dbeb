"""Usage: client.py CSDS_ADDRESS NAME...

Serves CSDS, subscribes to each name, and sends one call to the first.
"""

import sys
from concurrent.futures import ThreadPoolExecutor

import grpc
import grpc_csds


def main(csds_address: str, names: list[str]) -> None:
    server = grpc.server(ThreadPoolExecutor(1))
    grpc_csds.add_csds_servicer(server)
    server.add_insecure_port(csds_address)
    server.start()
    channels = [grpc.insecure_channel(f"xds:///{name}") for name in names]
    for channel in channels:
        channel.subscribe(lambda _state: None, try_to_connect=True)
    channels[0].unary_unary("/grpc.health.v1.Health/Check")(b"", timeout=60, wait_for_ready=True)
    print("call succeeded", flush=True)
    server.wait_for_termination(timeout=600)


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2:])
