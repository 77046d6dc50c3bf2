import subprocess
from testcontainers.rabbitmq import RabbitMqContainer

def test_crashes():
    with RabbitMqContainer("rabbitmq:4-management").with_exposed_ports(5672, 15672) as broker:
        host, port = broker.get_container_host_ip(), broker.get_exposed_port
        url = f"amqp://guest:guest@{host}:{port(5672)}?management=http://{host}:{port(15672)}"
        assert subprocess.run(["mqlab", "test", "--broker", url]).returncode == 0
