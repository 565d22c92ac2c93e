using Microsoft.AspNetCore.Http;
using Swim.Node.Grpc;
using Swim.Node.Schedules;
using Swim.V1;

namespace Swim.Node.Http;

/// <content>The routes of schedules and namespaces.</content>
internal sealed partial class WorkflowRoutes
{
    private const string Named = "/v1/schedules/{name}";

    private IEnumerable<HttpRoute> OfSchedules() =>
    [
        Call<ListSchedulesRequest, ListSchedulesResponse>(HttpMethods.Get, "/v1/schedules", "ListSchedules",
            "Lists the schedules of a namespace, in pages.", static node => new SchedulesService(node).ListSchedules),
        Call<CreateScheduleRequest, Schedule>(HttpMethods.Post, Named, "CreateSchedule",
            "Saves a schedule.", static node => new SchedulesService(node).CreateSchedule),
        Call<ScheduleRequest, Schedule>(HttpMethods.Get, Named, "GetSchedule",
            "Returns a schedule with its next ticks.", static node => new SchedulesService(node).GetSchedule),
        Call<ScheduleRequest, Schedule>(HttpMethods.Post, Named + "/pause", "PauseSchedule",
            "Pauses a schedule.", static node => new SchedulesService(node).PauseSchedule),
        Call<ScheduleRequest, Schedule>(HttpMethods.Post, Named + "/resume", "ResumeSchedule",
            "Resumes a schedule.", static node => new SchedulesService(node).ResumeSchedule),
        Call<ScheduleRequest, Schedule>(HttpMethods.Post, Named + "/delete", "DeleteSchedule",
            "Deletes a schedule.", static node => new SchedulesService(node).DeleteSchedule),
        Call<TriggerScheduleRequest, TriggerScheduleResponse>(HttpMethods.Post, Named + "/trigger", "TriggerSchedule",
            "Starts a run now.", static node => new SchedulesService(node).TriggerSchedule),
        Call<BackfillScheduleRequest, Schedule>(HttpMethods.Post, Named + "/backfill", "BackfillSchedule",
            "Runs past ticks.", static node => new SchedulesService(node).BackfillSchedule),
    ];

    private IEnumerable<HttpRoute> OfNamespaces() =>
    [
        Call<ListNamespacesRequest, ListNamespacesResponse>(HttpMethods.Get, "/v1/namespaces", "ListNamespaces",
            "Lists the namespaces that have limits.", static node => new NamespacesService(node).ListNamespaces),
        Call<SetNamespaceRequest, NamespaceStatus>(HttpMethods.Post, "/v1/namespaces/{name}", "SetNamespace",
            "Replaces the limits of a namespace.", static node => new NamespacesService(node).SetNamespace),
    ];
}
