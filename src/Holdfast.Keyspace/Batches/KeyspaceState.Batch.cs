using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <content>Changing several keys at once.</content>
public sealed partial class KeyspaceState
{
    private readonly BatchUndo _undo = new();

    /// <summary>Runs the operations of batches.</summary>
    internal BatchRunner Batches { get; }

    private void ApplyBatch(
        in Command batch, BatchUse use, ref ApplyResult result, IBufferWriter<byte>? output, scoped TransactionBody step = default)
    {
        // A merged round is applied only after its trial has succeeded.
        bool atomic = batch.Mode == BatchMode.Atomic && step.Members.IsEmpty;

        // Even a sequential batch fails at a limit, or if its results don't fit among those that are kept for retries.
        bool mayBeUndone = atomic || use is not (BatchUse.Plain or BatchUse.Prepared) || Batches.AbortsOnLimits(use);
        if (mayBeUndone)
        {
            _undo.Begin(Revision, _history.Mark());
        }

        int failedAt = step.Members.IsEmpty
            ? Batches.Run(batch, use, step.OtherResultBytes, keepsItems: output is not null, ref result)
            : Batches.RunMembers(batch, step, use, keepsItems: output is not null, ref result);
        bool fits = use != BatchUse.Kept || _sessions.HasRoom(Batches.Results.Size);
        if (mayBeUndone)
        {
            if (failedAt < 0 && fits && use != BatchUse.Trial)
            {
                DropImages();
            }
            else
            {
                PutImagesBack();
            }

            _undo.End();
        }

        if (!fits)
        {
            Batches.Results.Reset();
            result = default;
            result.Status = ApplyStatus.SessionsFull;
            return;
        }

        Batches.Complete(failedAt, ref result, output);
    }

    // The batch stands: what was before it goes, or to a walk that still has to write it.
    private void DropImages()
    {
        foreach (ref readonly BatchUndo.Image image in _undo.Images)
        {
            if (!image.Old.IsNone)
            {
                KeepForCuts(image.Old);
            }

            if (!image.Old.IsNone && !(_walk is not null && _walk.Keys.TryTake(_state.PlaceOf(image.Old), image.Old)))
            {
                _state.Records.Free(image.Old);
            }
        }
    }

    // The batch failed: all is put back as it was, the last change first.
    private void PutImagesBack()
    {
        Effects.DropReceipts();
        Marks.KeepAll();
        _history.CutBack(_undo.Mark);
        ReadOnlySpan<BatchUndo.Image> images = _undo.Images;
        for (int i = images.Length - 1; i >= 0; i--)
        {
            Record old = images[i].Old;
            RestoreChain(images[i]);
            Slot slot = old.IsNone ? images[i].Slot : old.Slot;
            ReadOnlySpan<byte> key = old.IsNone ? _undo.KeyOf(images[i]) : old.Key;
            KeyPlace place = _state.PlaceOf(slot, key);
            Record current = _state.Find(place, slot, key);
            if (current.IsNone)
            {
                // A key that the batch added may be gone again.
                if (!old.IsNone)
                {
                    _state.Add(place, old);
                }

                continue;
            }

            if (old.IsNone)
            {
                _state.Remove(place, current);
            }
            else
            {
                _state.Replace(place, current, old);
            }

            _state.Records.Free(current);
        }

        _undo.InPlace.Revert(_state);
        Revision = _undo.Before;
    }

    private unsafe void RestoreChain(in BatchUndo.Image image)
    {
        if (image.Chain != null)
        {
            _history.Chains.Restore(image.Chain, image.Old);
        }
    }
}
