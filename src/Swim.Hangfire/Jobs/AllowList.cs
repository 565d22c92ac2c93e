using System.Collections.Concurrent;
using System.Reflection;
using Hangfire.Common;
using Hangfire.Storage;
using Newtonsoft.Json.Linq;

namespace Swim.Hangfire.Jobs;

/// <summary>Checks the types that a job names before anything is deserialized, because deserializing a type runs its code.</summary>
internal sealed class AllowList(HangfireJobsOptions options)
{
    private const int SignaturesMax = 10_000;

    private static readonly HashSet<Type> Values =
    [
        typeof(object), typeof(string), typeof(decimal), typeof(Guid), typeof(Uri), typeof(DateTime), typeof(DateTimeOffset),
        typeof(DateOnly), typeof(TimeOnly), typeof(TimeSpan), typeof(Nullable<>), typeof(JToken), typeof(JObject), typeof(JArray),
        typeof(JValue), typeof(Version), typeof(System.Numerics.BigInteger), typeof(global::Hangfire.ExceptionInfo),
    ];

    private readonly ConcurrentDictionary<(string, string, string?), bool> _allowedSignatures = new();

    /// <exception cref="JobLoadException">The job is not allowed, or its method doesn't exist.</exception>
    public Job Load(MethodCall call, IEnumerable<string?>? parameters = null)
    {
        try
        {
            CheckData(call, parameters ?? []);
            var job = call.ToInvocation().DeserializeJob();
            Require(job.Method.DeclaringType!);
            return job;
        }
        catch (Exception error) when (error is not (JobLoadException or OutOfMemoryException))
        {
            throw new JobLoadException($"The job can't be loaded. {error.Message}", error);
        }
    }

    /// <summary>Returns a job in the form of Hangfire's storage API, which reports a failure to load it instead of throwing.</summary>
    /// <remarks>A job that has been <paramref name="loaded"/> already isn't deserialized again.</remarks>
    public JobData DataOf(JobPayload payload, Dictionary<string, string?> parameters, string? state, Job? loaded = null)
    {
        var data = new JobData
        {
            InvocationData = payload.Call.ToInvocation(),
            CreatedAt = payload.CreatedAt,
            ParametersSnapshot = parameters,
            State = state,
        };
        try
        {
            data.Job = loaded ?? Load(payload.Call, parameters.Values);
        }
        catch (JobLoadException error)
        {
            data.LoadException = error;
        }

        return data;
    }

    /// <summary>Rejects a new job that could never run.</summary>
    /// <exception cref="InvalidOperationException">The job is not allowed.</exception>
    public void Check(Job job, MethodCall call, IEnumerable<string?> parameters)
    {
        Require(job.Method.DeclaringType!);
        CheckData(call, parameters);
    }

    /// <summary>Checks the type names in serialized arguments or parameters.</summary>
    /// <exception cref="InvalidOperationException">A type is not allowed.</exception>
    public void CheckValues(IEnumerable<string?> values)
    {
        foreach (var type in NamedTypes.In(values)) RequireData(type);
    }

    private static bool IsContainer(Type type) => type.Namespace switch
    {
        "System.Collections.Generic" or "System.Collections.ObjectModel" or "System.Collections.Immutable" => type.IsGenericType,
        "System" => type.IsAssignableTo(typeof(System.Runtime.CompilerServices.ITuple)),
        _ => false,
    };

    private static InvalidOperationException NotAllowed(Type type)
    {
        var name = type.IsGenericType ? $"{type.Name.Split('`')[0]}<{new string(',', type.GetGenericArguments().Length - 1)}>" : type.Name;
        var remedy = !type.IsVisible && type.IsAssignableTo(typeof(System.Collections.IEnumerable))
            ? "It is a private type, such as a LINQ query. Pass a list or an array instead, for example by calling ToList."
            : $"In AddHangfireJobs, call Allow for its assembly ({type.Assembly.GetName().Name}) if that is part of your application, "
                + $"or AllowType(typeof({name})) if it is a library.";
        return new($"Jobs aren't allowed to use {type}. {remedy}");
    }

    private void CheckData(MethodCall call, IEnumerable<string?> parameters)
    {
        if (!_allowedSignatures.ContainsKey((call.Type, call.Method, call.ParameterTypes)))
        {
            CheckSignature(call);
            if (_allowedSignatures.Count < SignaturesMax) _allowedSignatures[(call.Type, call.Method, call.ParameterTypes)] = true;
        }

        var arguments = NamedTypes.MayBeIn(call.Arguments) ? SerializationHelper.Deserialize<string?[]>(call.Arguments) : null;
        CheckValues((arguments ?? []).Concat(parameters));
    }

    private void CheckSignature(MethodCall call)
    {
        var type = TypeHelper.CurrentTypeResolver(call.Type);
        Require(type);
        var named = type.GetInterfaces().Prepend(type)
            .SelectMany(static candidate => candidate.GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static))
            .Where(method => method.Name == call.Method).ToList();
        var allowed = named.FindAll(method => IsAllowed(method.DeclaringType!));
        if (named.Count > 0 && allowed.Count == 0) throw NotAllowed(named[0].DeclaringType!);

        // The caller chooses the parameter types of a generic method. Those that a method declares are the application's own choice.
        var declared = allowed.SelectMany(static method => method.GetParameters())
            .Select(static declaredParameter => declaredParameter.ParameterType).ToHashSet();
        var parameterTypeNames = SerializationHelper.Deserialize<string[]>(call.ParameterTypes) ?? [];
        foreach (var parameter in parameterTypeNames.Select(TypeHelper.CurrentTypeResolver).Except(declared)) RequireData(parameter);
    }

    private bool IsAllowed(Type type) => options.Assemblies.Contains(type.Assembly) || options.Types.Contains(type)
        || (type.IsGenericType && options.Types.Contains(type.GetGenericTypeDefinition()));

    private void Require(Type type)
    {
        if (!IsAllowed(type)) throw NotAllowed(type);
        if (options.Types.Contains(type)) return;
        foreach (var argument in type.GenericTypeArguments) RequireData(argument);
    }

    private void RequireData(Type type)
    {
        var definition = type.IsGenericType ? type.GetGenericTypeDefinition() : type;
        if (type.IsArray) RequireData(type.GetElementType()!);
        else if (!type.IsPrimitive && !type.IsEnum && !Values.Contains(definition) && !IsContainer(type)) Require(type);
        else Array.ForEach(type.GenericTypeArguments, RequireData);
    }
}
