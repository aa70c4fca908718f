using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Api;
using Holdfast.Net.Loop;
using Holdfast.Resp;
using Holdfast.Resp.Saving;
using Holdfast.Resp.Settings;
using Holdfast.Runtime;
using Holdfast.Server.Logging;
using Holdfast.Server.RedisData;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Hosting;

/// <summary>The Redis front end's own work on the first loop: it applies the runtime settings at startup, and polls for changes.</summary>
internal sealed class RespUpkeep : ILoopWork
{
    private const string FileName = "saved-settings.json";
    private const long PollMicros = 100_000;

    private readonly EventLoop _loop;
    private readonly RespServer _server;
    private readonly ILogger _log;
    private SharedSettings _logged = SharedSettings.None;

    private RespUpkeep(EventLoop loop, RespServer server, ILogger log) => (_loop, _server, _log) = (loop, server, log);

    /// <summary>Checks the settings, and applies them when the loop starts.</summary>
    /// <exception cref="NodeStoppedException">A configured value is not valid, or the saved settings can't be read.</exception>
    public static void Start(FrontOptions options, DataFiles? files, EventLoop loop, RespServer server, ILogger log)
    {
        var upkeep = new RespUpkeep(loop, server, log);
        void Save(IReadOnlyList<SavedSetting> kept) =>
            files!.Replace(FileName, JsonSerializer.SerializeToUtf8Bytes(kept.ToArray(), SavedSettingsJson.Default.SavedSettingArray));
        var settings = new RuntimeSettings(server, files is null ? null : Save);
        server.RuntimeSettings = settings;
        if (options is ServerOptions node && files is not null)
        {
            server.Saver = new DumpSaver(server, new DumpFile(node, files, log), work => loop.Post(new LoopWork(work)));
        }

        List<Action> configured = Plan(settings, options);
        SavedSetting[] saved = Read(files);
        loop.Post(new LoopWork(() =>
        {
            configured.ForEach(static change => change());
            IReadOnlyList<SavedSetting> applied = settings.Restore(saved);
            foreach (SavedSetting setting in saved)
            {
                if (applied.Contains(setting))
                {
                    log.SavedSettingApplied(setting.Name, setting.Value);
                }
                else
                {
                    log.SavedSettingDropped(setting.Value, setting.Name);
                }
            }

            if (applied.Count < saved.Length)
            {
                server.Worker?.TryRun(upkeep, () => Save(applied), static () => { });
            }

            upkeep.Execute();
        }));
    }

    /// <inheritdoc/>
    public void Execute()
    {
        _loop.Schedule(SharedWakeUps.Next(_loop.NowMicros, PollMicros), this);
        _server.Sentinel.Poll();
        _server.Saver?.Poll();
        SharedSettings shared = _server.SharedSettings();
        if (shared.Version != _logged.Version)
        {
            foreach ((string name, string value) in shared.Values.Except(_logged.Values))
            {
                _log.SharedSettingApplied(name, value);
            }

            _logged = shared;
        }
    }

    private static List<Action> Plan(RuntimeSettings settings, FrontOptions options)
    {
        try
        {
            return [.. options.RedisSettings.Select(setting => settings.Plan(setting.Name, setting.Value))];
        }
        catch (FormatException invalid)
        {
            throw new NodeStoppedException(invalid.Message);
        }
    }

    private static SavedSetting[] Read(DataFiles? files)
    {
        try
        {
            byte[]? json = files?.Read(FileName);
            return json is null ? [] : JsonSerializer.Deserialize(json, SavedSettingsJson.Default.SavedSettingArray) ?? [];
        }
        catch (Exception failure) when (failure is IOException or JsonException)
        {
            throw new NodeStoppedException(
                $"can't read {FileName} in the data directory: {failure.Message} Delete the file to discard what CONFIG REWRITE saved");
        }
    }
}

/// <summary>The format of the file that CONFIG REWRITE writes.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    WriteIndented = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(SavedSetting[]))]
internal sealed partial class SavedSettingsJson : JsonSerializerContext;
