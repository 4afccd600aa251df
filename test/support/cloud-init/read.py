"""Prints what cloud-init reads from user data. Standard input and output are JSON lists.

Each input has a user's `text`, and the `userData` that was rendered from it. The script runs in a cloud image.
No data source is loaded, and no module runs.
"""

import json
import logging
import sys
import tempfile
from pathlib import Path

from cloudinit import handlers, helpers, user_data, util
from cloudinit.config.schema import SchemaValidationError, validate_cloudconfig_schema
from cloudinit.handlers.cloud_config import CloudConfigPartHandler
from cloudinit.handlers.jinja_template import JinjaTemplatePartHandler

INSTANCE_DATA = {"v1": {"local_hostname": "cp-1", "instance_id": "i-1", "public_ssh_keys": []}}


def read(data):
    """Passes each part to its handler, as the first boot does. Returns the merged cloud-config, and the other parts."""
    with tempfile.TemporaryDirectory() as root:
        paths = helpers.Paths({"cloud_dir": root, "run_dir": root})
        Path(root, "instance-data-sensitive.json").write_text(json.dumps(INSTANCE_DATA))
        configs = CloudConfigPartHandler(paths)
        configs.cloud_fn = f"{root}/cloud-config.txt"
        by_type = {"text/cloud-config": configs, "text/jinja2": JinjaTemplatePartHandler(paths, sub_handlers=[configs])}
        parts = {}

        def handle(_, name, payload, headers):
            kind = headers["Content-Type"]
            parts[name] = {"type": kind, "text": util.decode_binary(payload)}
            if kind in by_type:
                handlers.run_part(by_type[kind], None, name, payload, "always", headers)

        handlers.walk(user_data.UserDataProcessor(paths).process(data.encode()), handle, None)
        configs.handle_part(None, handlers.CONTENT_END, None, None, "always", {})
        return util.load_yaml(Path(configs.cloud_fn).read_text()), parts


def validate(config):
    try:
        validate_cloudconfig_schema(config, strict=True, log_details=False)
        return ""
    except SchemaValidationError as error:
        return str(error)


def describe(value):
    """Keeps the types apart that JSON would confuse, such as 1 and 1.0."""
    if isinstance(value, dict):
        return {str(key): describe(each) for key, each in value.items()}
    if isinstance(value, list):
        return [describe(each) for each in value]
    return value if value is None or isinstance(value, str) else {"python": repr(value)}


def compare(text, userData, checksSchema=False):
    config, parts = read(userData)
    schema_errors = validate(config) if checksSchema else None
    return {"alone": describe(util.load_yaml(text)), "merged": describe(config), "parts": parts, "errors": schema_errors}


logging.disable()
json.dump([compare(**case) for case in json.load(sys.stdin)], sys.stdout)
