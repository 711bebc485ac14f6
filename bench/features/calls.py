"""calls.py SYSTEM PORT FILE: reads a stock level for each SKU in the file, and prints this process's time for that."""

import sys
import time
from collections.abc import Callable
from pathlib import Path

QUERY = "select * from stock where sku = %s and warehouse = 1"


def connect(system: str, port: str) -> Callable[[str], object]:
    """Returns a function that reads the units on hand. Each interpreter has only one of the libraries."""
    if system == "holdfast":
        import holdfast

        client = holdfast.Client(f"127.0.0.1:{port}")
        return lambda sku: client.get_stock(sku=sku, warehouse=1).stock.on_hand
    import psycopg

    connection = psycopg.connect(host="127.0.0.1", port=port, user="postgres", autocommit=True)
    return lambda sku: connection.execute(QUERY, [sku], prepare=True).fetchone()[2]


def main(system: str, port: str, file: str) -> None:
    """The first call connects, and is not measured."""
    read = connect(system, port)
    skus = Path(file).read_text().split()[1:]
    read(skus[0])
    before = time.process_time()
    answers = sum(1 for sku in skus if read(sku))
    print(f'{{"client_seconds":{time.process_time() - before},"answers":{answers}}}')


if __name__ == "__main__":
    main(*sys.argv[1:])
