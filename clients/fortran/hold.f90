!> hold FEATURE: takes a seat of the vendor acme, and prints its state for each line of input. Exit code 3: the seat
!> was lost at some time. A real product has the vendor's key in its code, where users can't replace it.
program hold
  use, intrinsic :: iso_fortran_env, only: error_unit, input_unit, output_unit
  use lic, only: lic_client, lic_error, lic_ok, lic_seat
  implicit none(type, external)

  type(lic_client) :: client
  type(lic_seat) :: seat
  type(lic_error) :: error
  character(4096) :: feature, vendor_key
  integer :: read_status
  logical :: is_held, was_lost

  call get_command_argument(1, feature)
  call get_environment_variable('LIC_VENDOR_KEY', vendor_key)
  call client%open('acme', vendor_key, error)
  if (error%status == lic_ok) call client%checkout(feature, seat, error)
  if (error%status /= lic_ok) then
    write (error_unit, '(4a)') error%message, ' (', error%code, ')'
    call client%close()
    stop 1, quiet=.true.
  end if

  call say('granted')
  was_lost = .false.
  do
    read (input_unit, '(a)', iostat=read_status)
    if (read_status /= 0) exit
    is_held = seat%holds()
    was_lost = was_lost .or. .not. is_held
    call say(merge('holding', 'lost   ', is_held))
  end do

  if (seat%was_lost()) was_lost = .true.
  call seat%checkin()
  call client%close()
  if (was_lost) stop 3, quiet=.true.

contains

  subroutine say(text)
    character(*), intent(in) :: text

    write (output_unit, '(a)') trim(text)
    flush (output_unit)
  end subroutine say

end program hold
