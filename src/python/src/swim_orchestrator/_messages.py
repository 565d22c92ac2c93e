# protobuf's type stubs are a separate package, which this module doesn't need.
# mypy: disable-error-code="import"
"""Creates the API's protobuf classes in a private pool, so that they can't clash with an application's own generated code."""

import base64
from typing import Any, TypeAlias

from google.protobuf import descriptor_pb2, descriptor_pool, message_factory
from google.protobuf.message import DecodeError

from ._descriptor import DESCRIPTOR_SET

# The classes exist only at run time. No message is part of the public API.
Message: TypeAlias = Any

_pool: Any = descriptor_pool.DescriptorPool()
for _file in descriptor_pb2.FileDescriptorSet.FromString(base64.b64decode(DESCRIPTOR_SET)).file:
    _pool.AddSerializedFile(_file.SerializeToString())

# protobuf 4.22 introduced GetMessageClass, and later versions removed GetPrototype.
_factory: Any = message_factory
_class_of = getattr(_factory, "GetMessageClass", None) or _factory.MessageFactory(_pool).GetPrototype


def _message(name: str) -> Any:
    return _class_of(_pool.FindMessageTypeByName(f"swim.v1.{name}"))


CancelByKeyRequest = _message("CancelByKeyRequest")
CancelWorkflowRequest = _message("CancelWorkflowRequest")
CreateScheduleRequest = _message("CreateScheduleRequest")
EnqueueJobRequest = _message("EnqueueJobRequest")
EnqueueJobsRequest = _message("EnqueueJobsRequest")
FindWorkflowRequest = _message("FindWorkflowRequest")
GetWorkflowRequest = _message("GetWorkflowRequest")
ListDeclarationsRequest = _message("ListDeclarationsRequest")
ListSchedulesRequest = _message("ListSchedulesRequest")
ListWorkflowsRequest = _message("ListWorkflowsRequest")
NodeMessage = _message("NodeMessage")
RetryWorkflowRequest = _message("RetryWorkflowRequest")
ScheduleRequest = _message("ScheduleRequest")
SignalWorkflowRequest = _message("SignalWorkflowRequest")
SubmitWorkflowRequest = _message("SubmitWorkflowRequest")
TriggerScheduleRequest = _message("TriggerScheduleRequest")
WorkerHello = _message("WorkerHello")
WorkerMessage = _message("WorkerMessage")
WorkerTask = _message("WorkerTask")
_Error = _message("Error")

_METHODS = {
    method.name: method
    for service in ("Schedules", "Workers", "Workflows")
    for method in _pool.FindServiceByName(f"swim.v1.{service}").methods
}


def path_of(method: str) -> str:
    """Returns the gRPC path of a method of any service."""
    return f"/{_METHODS[method].containing_service.full_name}/{method}"


def response_class(method: str) -> Any:
    """Returns the class of the response to a method of any service."""
    return _class_of(_METHODS[method].output_type)


def parse_error(data: bytes) -> Message | None:
    """Parses an error trailer. Returns None if it is damaged."""
    try:
        return _Error.FromString(data)
    except DecodeError:
        return None


def state_of(message: Message, field: str = "state") -> str:
    """Returns the state of a workflow or task, or another enum field, without its prefix, such as SUCCEEDED."""
    value = message.DESCRIPTOR.fields_by_name[field].enum_type.values_by_number.get(getattr(message, field))
    return str(value.name).partition(f"_{field.upper()}_")[2] if value else "UNSPECIFIED"
