"""The settings of the Kafka clients."""

import os
from typing import Any

PRODUCER: dict[str, Any] = {"bootstrap.servers": os.environ["KAFKA"]}
CONSUMER = PRODUCER | {"group.id": "shop", "enable.auto.commit": False, "auto.offset.reset": "earliest"}
